package akkord.protocol.services.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReadTurnsTest {

    private final ReadTurns turns = new ReadTurns(2);
    private final List<Integer> begun = new ArrayList<>();

    @Test
    void turnsGoInOrderToThoseWhoAreStillThereAndNoneIsLost() {
        List<CompletableFuture<Void>> overs = List.of(ask(0), ask(1), ask(2), ask(3), ask(4));
        assertThat(begun).containsExactly(0, 1);

        overs.get(2).complete(null);
        overs.get(1).complete(null);
        assertThat(begun).containsExactly(0, 1, 3);

        overs.forEach(over -> over.complete(null));
        List.of(5, 6, 7).forEach(this::ask);
        assertThat(begun).containsExactly(0, 1, 3, 4, 5, 6);
    }

    private CompletableFuture<Void> ask(int reader) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        turns.until(over).thenRun(() -> begun.add(reader));
        return over;
    }
}
