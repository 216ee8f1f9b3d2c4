package dev.holdfast.spring.boot;

/** Checks of values, whose failures name the property. */
final class Settings {

    private Settings() {}

    /** Applies a value that the client's builder checks. */
    static void apply(String property, Runnable setting) {
        try {
            setting.run();
        } catch (IllegalArgumentException e) {
            throw HoldfastStartException.invalid(property, e);
        }
    }
}
