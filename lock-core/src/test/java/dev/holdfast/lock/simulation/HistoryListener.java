package dev.holdfast.lock.simulation;

import dev.holdfast.lock.Lease;
import dev.holdfast.lock.LockListener;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.ReleaseOutcome;
import dev.holdfast.lock.Subject;
import java.time.Duration;

/** Adds a client's listener events to the history of the run. */
record HistoryListener(Simulation simulation, SimulatedProcess process) implements LockListener {

    @Override
    public void waiting(Subject subject) {
        simulation.log(process, "listener: waiting ", subject);
    }

    @Override
    public void acquired(Subject subject, Lease lease, Duration waited, Arrival arrival) {
        simulation.log(process, "listener: acquired ", subject, " ", waited, " ", arrival);
    }

    @Override
    public void refused(Subject subject, Duration waited, Refusal refusal) {
        simulation.log(process, "listener: refused ", subject, " ", waited, " ", refusal);
    }

    @Override
    public void released(Subject subject, Duration held, ReleaseOutcome outcome) {
        simulation.log(process, "listener: released ", subject, " ", held, " ", outcome);
    }

    @Override
    public void lost(Subject subject, Duration held, LossCause cause) {
        simulation.log(process, "listener: lost ", subject, " ", held, " ", cause);
    }

    @Override
    public void renewed(Subject subject, Duration late, Duration left) {
        simulation.log(process, "listener: renewed ", subject, " ", late, " ", left);
    }

    @Override
    public void renewalFailed(Subject subject, Throwable failure) {
        simulation.log(process, "listener: renewalFailed ", subject, " ", failure);
    }

    @Override
    public void messageTooLate(Subject subject) {
        simulation.log(process, "listener: messageTooLate ", subject);
    }
}
