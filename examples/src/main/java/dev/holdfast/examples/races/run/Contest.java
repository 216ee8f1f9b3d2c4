package dev.holdfast.examples.races.run;

import dev.holdfast.examples.common.DemoException;
import dev.holdfast.examples.races.gallery.Card;
import dev.holdfast.examples.races.gallery.Race;
import dev.holdfast.examples.races.run.Track.Side;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs both versions of a race. The naive code runs with more and more pressure until it loses, the remedy then runs
 * with the same pressure.
 */
public final class Contest {

    private final Track track;
    private final List<Pressure> pressures;
    private final Consumer<String> progress;

    /**
     * @param first the pressure to begin with
     * @param progress receives a description of what is running
     */
    public Contest(Track track, Pressure first, Consumer<String> progress) {
        this.track = track;
        this.pressures = List.of(first, first.more(), first.more().widened());
        this.progress = progress;
    }

    /** Runs both versions. */
    public Result hold(Supplier<Race> race) throws DemoException, InterruptedException {
        Card card = race.get().card();
        for (Code code : Code.values()) {
            track.run(race, code, pressures.get(0).brief());
        }
        int runs = 0;
        Side naive;
        do {
            progress.accept(card.name() + ", naive" + (runs == 0 ? "" : " under more load"));
            naive = track.run(race, Code.NAIVE, pressures.get(runs));
            runs++;
        } while (naive.wrong() == 0 && naive.failure() == null && runs < pressures.size());
        progress.accept(card.name() + ", fixed");
        Pressure pressure = pressures.get(runs - 1);
        return new Result(card, naive, track.run(race, Code.REMEDY, pressure), runs, pressure);
    }
}
