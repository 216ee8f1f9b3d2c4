package dev.holdfast.lock.election;

import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.internal.Listeners;
import java.time.Duration;
import java.util.Optional;

/** Notifies two listeners of every event. */
final class LeaderListeners implements LeaderListener {

    private final Listeners<LeaderListener> both;

    LeaderListeners(LeaderListener first, LeaderListener second) {
        both = Listeners.join(
                LeaderListener.class, first, second, each -> each instanceof LeaderListeners pair ? pair.both : null);
    }

    @Override
    public void onElected(long epoch) {
        both.tell(each -> each.onElected(epoch));
    }

    @Override
    public void onLost(long epoch, Optional<LossCause> cause) {
        both.tell(each -> each.onLost(epoch, cause));
    }

    @Override
    public void onReleaseRequested(long epoch, String by) {
        both.tell(each -> each.onReleaseRequested(epoch, by));
    }

    @Override
    public void onFailure(Throwable failure, Duration pause) {
        both.tell(each -> each.onFailure(failure, pause));
    }
}
