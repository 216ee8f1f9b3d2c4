package dev.holdfast.redis;

import dev.holdfast.lock.spi.Check;

/**
 * User and password for a server.
 *
 * @param user a user of the server's ACL; {@code default} if the server only has a password
 * @param password in plain text, without escapes
 */
public record Credentials(String user, String password) {

    /**
     * Checks the components.
     *
     * @param user as for the record
     * @param password as for the record
     */
    public Credentials {
        Check.name("user", user);
        Check.notNull("password", password);
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "credentials of " + user;
    }
}
