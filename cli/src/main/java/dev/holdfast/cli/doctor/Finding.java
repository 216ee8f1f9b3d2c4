package dev.holdfast.cli.doctor;

/**
 * The result of one check.
 *
 * @param level how bad it is
 * @param check the short name of the check, for programs
 * @param text what was found
 * @param remedy what to do about it; empty if all is well
 */
public record Finding(Level level, String check, String text, String remedy) {

    /** How bad a finding is. */
    public enum Level {
        /** All is well. */
        OK,
        /** Worth knowing, but no certain problem. */
        NOTE,
        /** Locks fail, or may get lost. */
        PROBLEM
    }

    static Finding ok(String check, String text) {
        return new Finding(Level.OK, check, text, "");
    }

    static Finding note(String check, String text, String remedy) {
        return new Finding(Level.NOTE, check, text, remedy);
    }

    static Finding problem(String check, String text, String remedy) {
        return new Finding(Level.PROBLEM, check, text, remedy);
    }
}
