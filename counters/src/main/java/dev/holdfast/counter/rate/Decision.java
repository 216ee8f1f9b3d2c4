package dev.holdfast.counter.rate;

import java.time.Duration;

/**
 * A rate limiter's answer to one call, as of the time of the store's decision.
 *
 * @param admitted whether the call may proceed; its permits are used then
 * @param remaining how many permits another call would have got at once; 0 while calls wait. Permits that were given
 *     back after later ones had been taken are not counted
 * @param retryAfter after what time the same call could proceed; zero if it was admitted
 * @param resetAfter after what time the whole burst is free again if no permits are taken
 */
public record Decision(boolean admitted, long remaining, Duration retryAfter, Duration resetAfter) {}
