package akkord.actors.transaction.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AppendedSetTest {

    @Test
    void itGrowsLikeALinkedSetAndLeavesTheFormerSetUnchanged() {
        Random random = new Random(1);
        Set<Integer> expected = new LinkedHashSet<>();
        Set<Integer> set = Set.of();
        for (int step = 0; step < 400; step++) {
            List<Integer> more = random.ints(step % 4, 0, 500).boxed().toList();
            Set<Integer> next = AppendedSet.of(set, more);
            assertThat(List.copyOf(set)).isEqualTo(List.copyOf(expected));

            expected.addAll(more);
            assertThat(next).isEqualTo(expected);
            set = next;
        }
    }
}
