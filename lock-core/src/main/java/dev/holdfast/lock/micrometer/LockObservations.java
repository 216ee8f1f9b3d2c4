package dev.holdfast.lock.micrometer;

import dev.holdfast.lock.LockTracer;
import dev.holdfast.lock.Subject;
import dev.holdfast.lock.internal.AsyncLog;
import dev.holdfast.lock.spi.Check;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.lang.System.Logger.Level;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Micrometer observations of locks, and so trace spans if the registry has a tracing handler. Set it as the {@linkplain
 * dev.holdfast.lock.Locks.Builder#tracer tracer} of one client or several. It makes one observation of each acquiring
 * call and one of each hold; {@link LockObservation} lists them with their keys. It costs some microseconds per call,
 * and whatever the registry's handlers cost.
 *
 * <p><b>Parents.</b> Both observations are children of the observation that is current on the calling thread. No scope
 * is opened: work that is done while the lease is held becomes a sibling of the hold, not its child, because any thread
 * may release the lease. An election waits for leadership in one call, which becomes visible when it ends.
 *
 * <p><b>Groups.</b> This object groups names independently of {@link LockMeters}. If there are more groups than
 * allowed, the two may assign different names to {@value NameTagger#OTHER}, unless both get the same {@linkplain
 * NameTagger#capped capped} tagger.
 *
 * <p><b>The OpenTelemetry Java agent</b> creates a span for each of Holdfast's Redis commands, with or without this
 * class. Concurrent calls are sent together, so a request's trace can lack its own lock command, and show those of
 * other requests. Renewals can join the trace of a request that has ended. While a client holds a lock, its background
 * commands start about 40 traces a minute, plus 120 for each Sentinel in the URI. The {@code SUBSCRIBE} span contains
 * the full client id, with which anybody who has access to Redis can release that client's locks.
 *
 * <p><b>Trace ids.</b> Only the tracer behind the registry knows them. With Micrometer Tracing:
 *
 * <pre>{@code
 * LockObservations.on(registry).withTraceIds(context -> {
 *     TracingContext tracing = context.get(TracingContext.class);
 *     return tracing == null ? null : tracing.getSpan().context().traceId();
 * })
 * }</pre>
 */
@SuppressWarnings("exports") // whoever has a registry reads its module
public final class LockObservations implements LockTracer {

    private static final System.Logger LOG = AsyncLog.of(LockObservations.class.getName());

    private final ObservationRegistry registry;
    private final NameTagger tagger;
    private final Function<Observation.ContextView, @Nullable String> traceIds;

    private LockObservations(
            ObservationRegistry registry,
            NameTagger tagger,
            Function<Observation.ContextView, @Nullable String> traceIds) {
        this.registry = registry;
        this.tagger = tagger;
        this.traceIds = traceIds;
    }

    /**
     * Creates observations in a registry, with the groups of {@link MeterOptions#defaults()}.
     *
     * @param registry where the observations are made
     * @return the tracer for {@link dev.holdfast.lock.Locks.Builder#tracer}
     */
    public static LockObservations on(ObservationRegistry registry) {
        return on(registry, MeterOptions.defaults());
    }

    /**
     * Creates observations in a registry. Of the options only the groups of names are used.
     *
     * @param registry where the observations are made
     * @param options how names are grouped
     * @return the tracer for {@link dev.holdfast.lock.Locks.Builder#tracer}
     */
    public static LockObservations on(ObservationRegistry registry, MeterOptions options) {
        return new LockObservations(
                Check.notNull("registry", registry),
                Check.notNull("options", options).cappedTagger(),
                context -> null);
    }

    /**
     * Adds trace ids, which the {@linkplain dev.holdfast.lock.inspect.Inspector inspector} shows for holders and
     * waiting callers. Default: none.
     *
     * @param traceIds returns the id of the trace that an observation belongs to; null if there is none
     * @return a copy with this setting
     */
    public LockObservations withTraceIds(Function<Observation.ContextView, @Nullable String> traceIds) {
        return new LockObservations(registry, tagger, Check.notNull("traceIds", traceIds));
    }

    @Override
    public Trail begin(Subject subject) {
        if (registry.isNoop()) return Trail.NONE;
        Observation parent = registry.getCurrentObservation();
        Observation acquire =
                observation(LockObservation.ACQUIRE, subject, parent).start();
        return new ObservedTrail(
                acquire, () -> observation(LockObservation.HOLD, subject, parent), traceId(acquire.getContextView()));
    }

    /** Catches exceptions of the application's function: the observation has begun and must also be ended. */
    private String traceId(Observation.ContextView context) {
        try {
            return Objects.requireNonNullElse(traceIds.apply(context), "");
        } catch (RuntimeException e) {
            LOG.log(Level.WARNING, "the function for trace ids failed", e);
            return "";
        }
    }

    private Observation observation(LockObservation kind, Subject subject, @Nullable Observation parent) {
        String group = tagger.tag(subject.name());
        Observation observation = Observation.createNotStarted(kind.getName(), registry)
                .contextualName(MeterTag.value(kind) + ' ' + group)
                .lowCardinalityKeyValue(LockObservation.Low.KIND.withValue(MeterTag.value(subject.kind())))
                .lowCardinalityKeyValue(LockObservation.Low.GROUP.withValue(group))
                .highCardinalityKeyValue(LockObservation.High.NAME.withValue(subject.name()));
        return parent == null ? observation : observation.parentObservation(parent);
    }
}
