package dev.holdfast.counter.memory;

import dev.holdfast.counter.spi.RegionStore;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Regional counters in memory. Nothing is forgotten here while the store lives, so a row ends only when a client asks for it. */
final class InMemoryRegionStore implements RegionStore {

    private final ExpiringMap<RegionRecord> records;

    /** Times count from 1970, as in Redis: other regions compare their own with them. */
    private final long originMicros;

    private final long originNanos;

    InMemoryRegionStore(StoreTimer time) {
        originMicros = time.wallMillis() * 1_000;
        originNanos = time.nanos();
        records = new ExpiringMap<>(time, RegionRecord::new);
    }

    private static final class RegionRecord extends ExpiringMap.Item {

        private @Nullable Row row;
        private boolean ended;
        private String known = "";

        @Override
        boolean keeps(long now) {
            return row != null || !known.isEmpty();
        }

        @Override
        @Nullable
        Long nextExpiry() {
            return null;
        }

        private boolean add(String region, long amount, long micros) {
            Row present = row;
            if (present == null || ended) {
                if (present != null) known += present.line();
                long id = present == null ? micros : Math.max(micros, present.id() + 1);
                row = new Row(id, region, Math.max(amount, 0), Math.max(-amount, 0));
                ended = false;
                return true;
            }
            long plus = present.plus() + Math.max(amount, 0);
            long minus = present.minus() + Math.max(-amount, 0);
            if (plus < 0 || minus < 0) return false;
            row = new Row(present.id(), region, plus, minus);
            return true;
        }

        private boolean merge(Merge merge) {
            if (!known.equals(merge.expected())) return false;
            known = merge.known();
            ended |= merge.endsRow();
            return true;
        }
    }

    @Override
    public CompletionStage<Reply> read(String name, String region) {
        return step(name, region, (record, micros) -> true);
    }

    @Override
    public CompletionStage<Reply> add(String name, String region, long amount) {
        return step(name, region, (record, micros) -> record.add(region, amount, micros));
    }

    @Override
    public CompletionStage<Reply> merge(String name, String region, Merge merge) {
        return step(name, region, (record, micros) -> record.merge(merge));
    }

    @FunctionalInterface
    private interface Step {
        boolean run(RegionRecord record, long micros);
    }

    private CompletionStage<Reply> step(String name, String region, Step step) {
        return records.step(name, (record, now) -> {
            Row row = record.row;
            if (row != null && !record.ended && !row.region().equals(region)) return new OtherRegion(row.region());
            long micros = originMicros + TimeUnit.NANOSECONDS.toMicros(now - originNanos);
            boolean done = step.run(record, micros);
            return new State(done, micros, record.row, record.known);
        });
    }
}
