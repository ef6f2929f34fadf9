package akkord.protocol.door.stomp;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.stomp.Sequencer.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SequencerTest implements Sequencer.Results {

    private final Map<String, CompletableFuture<Void>> started = new LinkedHashMap<>();
    private final List<String> reported = new ArrayList<>();
    private final Sequencer sequencer = new Sequencer(3, 100, this, stage -> {});

    @Test
    void aReceiptWaitsForAllEarlierSteps() {
        add(step("a", 1, false), step("b", 1, false));

        complete("b");
        assertThat(reported).isEmpty();
        complete("a");
        assertThat(reported).containsExactly("RECEIPT a", "RECEIPT b");
    }

    @Test
    void aBarrierRunsAlone() {
        add(step("a", 1, false), step("barrier", 1, true), step("b", 1, false));

        assertThat(started).containsOnlyKeys("a");
        complete("a");
        assertThat(started).containsOnlyKeys("a", "barrier");
        complete("barrier");
        assertThat(started).containsKey("b");
    }

    @Test
    void theStepsInFlightAreBoundedInNumberAndBytes() {
        add(
                step("a", 1, false),
                step("b", 1, false),
                step("c", 1, false),
                step("large", 100, false),
                step("d", 1, false));

        assertThat(started).containsOnlyKeys("a", "b", "c");
        List.of("a", "b", "c").forEach(this::complete);
        assertThat(started).containsKey("large").doesNotContainKey("d");
        assertThat(sequencer.wantsSteps()).isFalse();
    }

    @Test
    void aFailureComesAfterTheEarlierReceiptsAndNothingFollowsIt() {
        add(step("a", 1, false), step("b", 1, false), step("c", 1, false), step("d", 1, true));

        started.get("b").completeExceptionally(new IllegalStateException("refused"));
        complete("c");
        complete("a");

        assertThat(reported).containsExactly("RECEIPT a", "ERROR b refused");
        assertThat(started).doesNotContainKey("d");
    }

    @Test
    void aMalformedFrameDoesNotCostTheEarlierOnesTheirReceipts() {
        add(step("a", 1, false));

        sequencer.fail("bad", new IllegalStateException("malformed"));
        complete("a");

        assertThat(reported).containsExactly("RECEIPT a", "ERROR bad malformed");
    }

    private Step step(String name, long bytes, boolean isBarrier) {
        return new Step(
                name, true, bytes, isBarrier, () -> started.computeIfAbsent(name, first -> new CompletableFuture<>()));
    }

    private void add(Step... steps) {
        sequencer.add(List.of(steps));
        run();
    }

    private void complete(String name) {
        started.get(name).complete(null);
        run();
    }

    private void run() {
        do sequencer.advance();
        while (sequencer.startNext());
    }

    @Override
    public void onReceipt(String receipt) {
        reported.add("RECEIPT " + receipt);
    }

    @Override
    public void onFailure(String receipt, Throwable failure) {
        reported.add("ERROR " + receipt + " " + failure.getMessage());
    }
}
