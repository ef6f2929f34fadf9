package akkord.protocol.services.produce;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.TopicId;
import org.junit.jupiter.api.Test;

class KeylessTurnsTest {

    @Test
    void turnsGoRoundBeyondTheLargestCount() {
        KeylessTurns turns = new KeylessTurns();
        TopicId topic = new TopicId(0, Integer.MAX_VALUE);
        for (int i = 0; i < 3; i++) assertThat(turns.next(topic, 7)).isBetween(0, 6);
    }

    @Test
    void noMoreTopicsAreRememberedThanTheBound() {
        KeylessTurns turns = new KeylessTurns();
        for (int i = 0; i < KeylessTurns.REMEMBERED_MAX + 5; i++) turns.next(new TopicId(1, i), 3);
        assertThat(turns.remembered()).isLessThanOrEqualTo(KeylessTurns.REMEMBERED_MAX);
    }
}
