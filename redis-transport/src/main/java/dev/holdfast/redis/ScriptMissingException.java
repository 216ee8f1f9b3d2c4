package dev.holdfast.redis;

/** Thrown when the server does not know a script's digest (NOSCRIPT): it was restarted, flushed or failed over. */
public final class ScriptMissingException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** @param message the server's error */
    public ScriptMissingException(String message) {
        super(message);
    }
}
