package dev.holdfast.redis.internal;

/** A transport over a client that maps its own keys. Holdfast never applies that mapping, which would hide the stored data. */
public interface IgnoredKeyMapping {

    /** {@return the name of the client's setting, for a message} */
    String setting();
}
