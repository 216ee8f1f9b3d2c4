package dev.holdfast.internal;

/** A connection setting was passed to a builder over an existing transport. */
public final class ConnectionSettingException extends IllegalStateException {

    private static final long serialVersionUID = 1L;

    private final String setting;

    /** @param setting the name of the builder's method */
    public ConnectionSettingException(String setting) {
        super(setting + " belongs to the connection: set it where the given transport is made");
        this.setting = setting;
    }

    /** The name of the builder's method. */
    public String setting() {
        return setting;
    }
}
