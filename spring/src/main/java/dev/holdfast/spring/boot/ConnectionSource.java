package dev.holdfast.spring.boot;

import dev.holdfast.internal.ConnectionSettingException;
import dev.holdfast.lock.BackendUnavailableException;

/** Where the settings of the connection come from, for startup errors that say what to change. */
enum ConnectionSource {
    URI("holdfast.uri"),
    SPRING_DATA("spring.data.redis"),
    REDISSON("the RedissonClient");

    private final String settings;

    ConnectionSource(String settings) {
        this.settings = settings;
    }

    HoldfastStartException unreachable(BackendUnavailableException reason) {
        return HoldfastStartException.unavailable(
                reason,
                "Check " + settings + " and the server. To start without Redis, and to connect when it is there, set"
                        + " holdfast.fail-fast=false.");
    }

    HoldfastStartException notCustomizable(ConnectionSettingException reason) {
        HoldfastStartException failure = new HoldfastStartException(
                "A HoldfastCustomizer sets " + reason.setting()
                        + ", which needs holdfast.uri. Without that property, the" + " connection has the settings of "
                        + settings + ".",
                "Set holdfast.uri, or remove " + reason.setting() + " from the customizer"
                        + alternative(reason.setting()) + ".",
                null);
        // Not as the cause: logs show the root cause, whose advice is for callers of the builder.
        failure.addSuppressed(reason);
        return failure;
    }

    private String alternative(String setting) {
        if (setting.equals("commandTimeout")) return " and set holdfast.command-timeout";
        if (setting.equals("failFast")) return " and set holdfast.fail-fast";
        if (this == REDISSON) return " and set its equivalent in the Config of the RedissonClient";
        return switch (setting) {
            case "connectTimeout" ->
                " and set spring.data.redis.connect-timeout, which limits only the TCP connect, and only with Lettuce";
            case "credentials" ->
                " and set spring.data.redis.username and spring.data.redis.password, or a credentials provider on the"
                        + " connection factory";
            case "sentinelCredentials" ->
                " and set spring.data.redis.sentinel.username and spring.data.redis.sentinel.password";
            default -> " and set spring.data.redis.ssl.bundle";
        };
    }
}
