package akkord.protocol.metadata;

import static akkord.protocol.config.IcebergTopics.ENABLE;
import static akkord.protocol.config.IcebergTopics.LOG_WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TableChangesTest {

    private static final Map<String, String> ON = Map.of(ENABLE, "true");

    @Test
    void aChangeCountsAlthoughItWasUndone() {
        assertThat(thereAndBack(ON, Map.of(ENABLE, "false"))).isEqualTo(new TableChanges(1, 0));
        assertThat(thereAndBack(ON, Map.of())).isEqualTo(new TableChanges(1, 0));
        assertThat(thereAndBack(ON, Map.of(ENABLE, "true", "cleanup.policy", "compact")))
                .isEqualTo(new TableChanges(2, 0));
        assertThat(thereAndBack(ON, Map.of(ENABLE, "true", LOG_WAIT, "0"))).isEqualTo(new TableChanges(0, 2));
    }

    @Test
    void otherSettingsAndTopicsWithoutATableStoreNothing() {
        assertThat(thereAndBack(ON, Map.of(ENABLE, "true", "segment.ms", "100")))
                .isNull();
        assertThat(thereAndBack(Map.of(), Map.of("cleanup.policy", "compact"))).isNull();
    }

    private static @Nullable TableChanges thereAndBack(Map<String, String> first, Map<String, String> second) {
        return TableChanges.after(TableChanges.after(null, first, second), second, first);
    }
}
