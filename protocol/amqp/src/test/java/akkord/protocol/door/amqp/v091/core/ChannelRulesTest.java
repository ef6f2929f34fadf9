package akkord.protocol.door.amqp.v091.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.door.amqp.v091.frame.MethodId;
import akkord.protocol.queue.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChannelRulesTest {

    private final ChannelState state = new ChannelState();
    private final Deliveries<String> deliveries = new Deliveries<>();

    @Test
    void aFailedChannelDiscardsEverythingButTheClose() {
        state.opened();
        assertThat(state.failed()).isTrue();

        for (MethodId id : MethodId.values())
            assertThat(state.handling(id) == ChannelState.Handling.DISCARDED)
                    .as("%s", id)
                    .isEqualTo(id != MethodId.CHANNEL_CLOSE && id != MethodId.CHANNEL_CLOSE_OK);
    }

    @Test
    void aChannelThatBothPeersCloseWaitsForTheClientsCloseOk() {
        state.opened();
        state.failed();

        state.closedByClient();
        assertThat(state.isUnused()).isFalse();
        state.closeConfirmed();
        assertThat(state.isUnused()).isTrue();
    }

    @Test
    void aChannelMustBeOpenedOnce() {
        assertThatThrownBy(() -> state.handling(MethodId.BASIC_QOS)).hasMessageStartingWith("CHANNEL_ERROR");
        state.opened();
        assertThatThrownBy(() -> state.handling(MethodId.CHANNEL_OPEN)).hasMessageStartingWith("CHANNEL_ERROR");
    }

    @Test
    void aMultipleConfirmNeverCoversAMessageWithAnotherResult() {
        Confirms confirms = new Confirms();
        for (boolean isStored : List.of(true, true, false, true)) confirms.finished(confirms.started(), isStored);

        assertThat(confirms.takeUnsent())
                .containsExactly(
                        new Confirms.Confirm(2, true, true),
                        new Confirms.Confirm(3, false, false),
                        new Confirms.Confirm(4, false, true));
        assertThat(confirms.takeUnsent()).isEmpty();
    }

    @Test
    void aPublishThatWaitsHoldsUpNoOtherConfirmAndIsCoveredByNone() {
        Confirms confirms = new Confirms();
        long waiting = confirms.started();
        confirms.finished(confirms.started(), true);
        confirms.finished(confirms.started(), true);
        assertThat(confirms.takeUnsent())
                .containsExactly(new Confirms.Confirm(2, false, true), new Confirms.Confirm(3, false, true));

        confirms.finished(waiting, false);

        assertThat(confirms.takeUnsent()).containsExactly(new Confirms.Confirm(1, false, false));
    }

    @Test
    void aMultipleAckSettlesTheOpenTagsUpToItsOwn() {
        for (long id = 10; id < 14; id++) deliveries.add("c", id, false);
        deliveries.settle(2, false, Outcome.ACK);

        assertThat(ids(deliveries.settle(3, true, Outcome.ACK))).containsExactly(10L, 12L);
        assertThatThrownBy(() -> deliveries.settle(3, true, Outcome.ACK))
                .hasMessageContaining("unknown delivery tag 3");
        assertThat(ids(deliveries.settle(0, true, Outcome.ACK))).containsExactly(13L);
    }

    @Test
    void anUncommittedAckHoldsItsPlaceInThePrefetchAndReturnsAtARollback() {
        deliveries.limitChannel(1);
        deliveries.add("get", 9, true);
        assertThat(deliveries.hasRoom()).isTrue();
        long tag = deliveries.add("c", 10, false);

        deliveries.settleAtCommit(tag, false, Outcome.ACK);
        assertThat(deliveries.hasRoom()).isFalse();
        deliveries.rollback();
        assertThat(deliveries.commit()).isEmpty();
        deliveries.settleAtCommit(tag, false, Outcome.ACK);

        assertThat(ids(deliveries.commit())).containsExactly(10L);
        assertThat(deliveries.hasRoom()).isTrue();
    }

    private static List<Long> ids(List<Deliveries.Settlement<String>> settlements) {
        return settlements.stream().map(each -> each.delivery().messageId()).toList();
    }
}
