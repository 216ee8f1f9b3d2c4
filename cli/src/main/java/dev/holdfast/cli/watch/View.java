package dev.holdfast.cli.watch;

import dev.holdfast.cli.show.Listing;
import java.time.Duration;

/** Shows the locks again and again. */
public interface View extends AutoCloseable {

    /**
     * Looks and shows.
     *
     * @return false if nobody reads the output any more
     * @throws dev.holdfast.lock.BackendUnavailableException if Redis does not answer
     */
    boolean show(Listing listing, Listing.Query query);

    /** Tells that Redis does not answer. */
    void outage(String message);

    /**
     * Waits until the next look.
     *
     * @return false if the user has ended the command
     */
    default boolean pause(Duration time) throws InterruptedException {
        Thread.sleep(time.toMillis());
        return true;
    }

    @Override
    void close();
}
