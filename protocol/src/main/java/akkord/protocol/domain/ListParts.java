package akkord.protocol.domain;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Pages a long list between nodes, ordered by name, in parts that fit a message. */
public final class ListParts {

    private static final int BYTES_MAX = 128 << 10;

    /** The estimated size of an entry without its name. */
    private static final int ENTRY_BYTES = 160;

    private static final int CHAR_BYTES_MAX = 3;

    private ListParts() {}

    /** @param more whether further parts follow */
    public record Part<T>(List<T> entries, boolean more) {}

    /** @param after the last name of the previous part; empty for the first part */
    public static <T> Part<T> of(Collection<T> all, Function<T, String> name, String after) {
        List<T> left = all.stream()
                .filter(each -> after.isEmpty() || name.apply(each).compareTo(after) > 0)
                .sorted(Comparator.comparing(name))
                .toList();
        int count = 0;
        for (int bytes = 0; count < left.size() && bytes < BYTES_MAX; count++)
            bytes += ENTRY_BYTES + CHAR_BYTES_MAX * name.apply(left.get(count)).length();
        return new Part<>(List.copyOf(left.subList(0, count)), count < left.size());
    }

    /** @param question requests the part after the given name */
    public static <T> CompletionStage<List<T>> all(
            Function<String, CompletionStage<Part<T>>> question, Function<T, String> name) {
        return behind("", List.of(), question, name);
    }

    private static <T> CompletionStage<List<T>> behind(
            String after,
            List<T> before,
            Function<String, CompletionStage<Part<T>>> question,
            Function<T, String> name) {
        return question.apply(after).thenCompose(part -> {
            List<T> all = new ArrayList<>(before);
            all.addAll(part.entries());
            return part.more()
                    ? behind(name.apply(all.get(all.size() - 1)), all, question, name)
                    : CompletableFuture.completedFuture(all);
        });
    }
}
