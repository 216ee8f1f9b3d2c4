package dev.holdfast.redis.internal;

/**
 * The size of the event loop groups that Holdfast creates for Lettuce, whose default is one loop for each processor. With epoll, even an
 * unused loop takes three file descriptors and 48 kB of direct memory, of which a buildpack allows only 10 MB.
 */
public final class EventLoops {

    private static final int MAX = 8;

    private EventLoops() {}

    /**
     * {@return the number of event loops to create}
     *
     * @param lettucesDefault passed in, because an application may have excluded Lettuce
     */
    public static int capped(int lettucesDefault) {
        return Math.min(MAX, lettucesDefault);
    }
}
