package dev.holdfast.lock.scripted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.holdfast.lock.DistributedReadWriteLock;
import dev.holdfast.lock.LeaseLostException;
import dev.holdfast.lock.LockLease;
import dev.holdfast.lock.LossCause;
import dev.holdfast.lock.OutcomeUnknownException;
import dev.holdfast.lock.scripted.ScriptedStore.Question;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Conversions whose answer arrives when nobody waits for it any more, or that are requested twice. */
class ConversionTest extends Scripted {

    private final DistributedReadWriteLock lock = locks.readWriteLock(NAME).withOptions(AUTOMATIC);
    private final CompletableFuture<LockLease> upgraded = new CompletableFuture<>();

    private LockLease held(boolean writes) {
        CompletableFuture<LockLease> asked =
                (writes ? lock.writeLock() : lock.readLock()).acquireAsync().toCompletableFuture();
        store.next("acquire").granted(5);
        return got(asked);
    }

    private void isGivenBack(Question conversion) {
        conversion.granted(9);
        assertThat(store.next("leave").owner()).isEqualTo(conversion.next());
        after(LEASE.multipliedBy(2));
        assertThat(store.all).noneMatch(question -> question.verb().equals("renew"));
    }

    @Test
    void anUpgradeAfterItsFutureWasCompletedIsReleased() {
        LockLease reader = held(false);
        CompletableFuture<Optional<LockLease>> upgrade =
                lock.tryUpgradeAsync(reader).toCompletableFuture();
        upgrade.completeExceptionally(new TimeoutException());
        isGivenBack(store.next("convert"));
        assertThat(reader.isHeld()).isFalse();
    }

    @Test
    void aDowngradeAfterItsFutureWasCompletedIsReleased() {
        LockLease writer = held(true);
        CompletableFuture<LockLease> downgrade = lock.downgradeAsync(writer).toCompletableFuture();
        downgrade.cancel(true);
        isGivenBack(store.next("convert"));
        assertThat(writer.isHeld()).isFalse();
    }

    @Test
    void anAnswerAfterTheEndOfTheLeaseGivesNoHold() {
        LockLease reader = held(false);
        CompletableFuture<Optional<LockLease>> upgrade =
                lock.tryUpgradeAsync(reader).toCompletableFuture();
        Question asked = store.next("convert");
        after(LEASE);
        asked.granted(9);
        assertThatThrownBy(upgrade::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(reader.isHeld()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aConversionWithoutAReplyReleasesNothingBeforeItsHolderDoes(boolean writes) {
        LockLease lease = held(writes);
        CompletionStage<?> converted = writes ? lock.downgradeAsync(lease) : lock.tryUpgradeAsync(lease);
        Question asked = store.next("convert");
        asked.unknown();
        assertThat(converted.toCompletableFuture()).isCompletedExceptionally();
        assertThat(lease.whenLost().toCompletableFuture()).isDone();
        after(Duration.ofSeconds(5));
        store.nothing();
        lease.close();
        assertThat(List.of(store.next("leave").owner(), store.next("leave").owner()))
                .containsExactlyInAnyOrder(asked.owner(), asked.next());
    }

    /** Returns the upgrade, during which a renewal has been refused. */
    private Question refuseARenewalDuringAnUpgrade(LockLease reader) {
        after(LEASE.dividedBy(3));
        Question renewal = store.next("renew");
        var _ = lock.tryUpgradeAsync(reader).thenAccept(writer -> upgraded.complete(writer.orElseThrow()));
        Question upgrade = store.next("convert");
        renewal.is(false);
        assertThat(reader.isHeld()).isTrue();
        return upgrade;
    }

    @Test
    void aLossDuringAConversionThatIsNotExecutedIsReportedBeforeTheCallerCanRetry() {
        LockLease reader = held(false);
        Question upgrade = refuseARenewalDuringAnUpgrade(reader);
        upgrade.turnedAway();
        assertThat(reader.whenLost().toCompletableFuture()).isCompletedWithValue(LossCause.REFUSED);
        assertThatThrownBy(() -> lock.tryUpgrade(reader)).isInstanceOf(LeaseLostException.class);
    }

    @Test
    void aConversionThatIsNotExecutedKeepsALeaseThatWasRenewedMeanwhile() {
        LockLease reader = held(false);
        var _ = lock.tryUpgradeAsync(reader);
        Question upgrade = store.next("convert");
        after(LEASE.dividedBy(3));
        store.next("renew").is(true);
        upgrade.turnedAway();
        assertThat(reader.isHeld()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReconnectDuringAConversionRevalidatesTheLease(boolean isExecuted) {
        LockLease reader = held(false);
        var writer = lock.tryUpgradeAsync(reader).toCompletableFuture();
        Question upgrade = store.next("convert");
        store.resumed();
        after(Duration.ofMillis(10));
        Question renewal = store.next("renew");
        if (isExecuted) upgrade.granted(9);
        else upgrade.turnedAway();
        renewal.is(false);
        assertThat(reader.whenLost().toCompletableFuture().getNow(null))
                .isEqualTo(isExecuted ? null : LossCause.REFUSED);
        if (isExecuted) assertThat(got(writer).orElseThrow().isHeld()).isTrue();
    }

    @Test
    void refusalsThatASlowConversionCausesAreNoLoss() {
        LockLease reader = held(false);
        Question upgrade = refuseARenewalDuringAnUpgrade(reader);
        after(LEASE.dividedBy(10));
        store.next("renew").is(false);
        upgrade.granted(9);
        after(Duration.ofSeconds(5));
        store.nothing();
        assertThat(got(upgraded).isHeld()).isTrue();
    }

    @Test
    void aSecondDowngradeIsRefusedWhileTheFirstIsInProgress() {
        LockLease writer = held(true);
        CompletableFuture<LockLease> first = lock.downgradeAsync(writer).toCompletableFuture();
        Question asked = store.next("convert");
        assertThatThrownBy(() -> lock.downgrade(writer))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(NAME);
        assertThatThrownBy(lock.downgradeAsync(writer).toCompletableFuture()::join)
                .hasCauseInstanceOf(IllegalStateException.class);
        store.nothing();
        asked.granted(9);
        assertThat(got(first).isHeld()).isTrue();
    }

    @Test
    void aSecondUpgradeIsRefusedWhileTheFirstIsInProgress() {
        LockLease reader = held(false);
        CompletableFuture<Optional<LockLease>> first =
                lock.tryUpgradeAsync(reader).toCompletableFuture();
        Question asked = store.next("convert");
        assertThatThrownBy(() -> lock.tryUpgrade(reader))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(NAME);
        asked.busy(5, LEASE);
        assertThat(got(first)).isEmpty();
        assertThat(reader.isHeld()).isTrue();
    }
}
