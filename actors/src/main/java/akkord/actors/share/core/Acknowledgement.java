package akkord.actors.share.core;

import akkord.protocol.domain.Refusal;
import akkord.protocol.share.AckBatch;
import akkord.protocol.share.AckRules;
import akkord.protocol.share.AckType;
import akkord.protocol.share.DeadLetter.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Applies members' acknowledgements. A request is applied completely or not at all. */
final class Acknowledgement {

    private final ShareState state;
    private final InFlight inFlight;
    private final Release release;
    private final Supplier<ShareLimits> limits;

    Acknowledgement(ShareState state, Release release, Supplier<ShareLimits> limits) {
        this.state = state;
        this.inFlight = state.inFlight();
        this.release = release;
        this.limits = limits;
    }

    /** Consecutive offsets with the same acknowledgement type. */
    private record AckRange(long first, long last, AckType type) {}

    /** @return the error, or null if the acknowledgements were applied */
    @Nullable
    Refusal acknowledge(String member, List<AckBatch> batches, long now) {
        Refusal malformed = AckRules.WITH_RENEWALS.check(batches);
        if (malformed != null) return malformed;
        List<AckRange> acks = new ArrayList<>();
        batches.forEach(batch -> split(batch, acks));
        Refusal why = problem(member, acks);
        if (why == null) apply(acks, now);
        return why;
    }

    private static void split(AckBatch batch, List<AckRange> to) {
        if (batch.types().length == 1) {
            to.add(new AckRange(batch.first(), batch.last(), batch.typeOf(batch.first())));
            return;
        }
        long from = batch.first();
        for (long offset = batch.first(); offset < batch.last(); offset++) {
            if (batch.typeOf(offset) == batch.typeOf(offset + 1)) continue;
            to.add(new AckRange(from, offset, batch.typeOf(offset)));
            from = offset + 1;
        }
        to.add(new AckRange(from, batch.last(), batch.typeOf(batch.last())));
    }

    private @Nullable Refusal problem(String member, List<AckRange> acks) {
        for (AckRange each : acks) {
            // offsets below the start offset may have been deleted from the log, and need no acknowledgement
            if (state.hasBegun() && each.last() < inFlight.start()) continue;
            if (!state.hasBegun() || each.last() >= inFlight.end())
                return ShareRefusals.neverGiven(each.first(), each.last());
            if (each.type() == AckType.RENEW && !limits.get().renews()) return ShareRefusals.noRenewals();
            for (InFlightRange range : inFlight.over(each.first(), each.last()))
                if (!range.isHeldBy(member)) return ShareRefusals.notHeld(range);
        }
        return null;
    }

    private void apply(List<AckRange> acks, long now) {
        Changes changes = release.changes();
        for (AckRange each : acks)
            for (InFlightRange range : inFlight.over(each.first(), each.last())) apply(each, range, now, changes);
        changes.emit();
    }

    private void apply(AckRange acks, InFlightRange range, long now, Changes changes) {
        switch (acks.type()) {
            case ACCEPT -> {
                if (limits.get().archivesAccepted()) changes.done(range, Phase.ARCHIVED);
                else changes.accepted(range);
            }
            case GAP -> changes.done(range, Phase.ARCHIVED);
            case REJECT -> changes.giveUp(range, Cause.REJECTED);
            case RELEASE -> release.release(range, changes);
            case RENEW -> release.lock(range.lockedUntil(now + limits.get().lockMillis()));
        }
    }
}
