package akkord.protocol.door.kafka.security;

import akkord.protocol.controller.ControllerCommand.SecurityResult;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.door.kafka.handler.Failures;
import akkord.protocol.security.Acl;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The outcome of one entry of a request, with Kafka's error code. */
record EntryOutcome<E>(E entry, short code, @Nullable String message, List<Acl> deleted) {
    /**
     * Submits the changes of all valid entries. Never fails.
     *
     * @param read throws {@link RefusedException} for an invalid entry
     * @return the outcomes in the order of {@code entries}
     */
    static <E, C> CompletionStage<List<EntryOutcome<E>>> ofEach(
            List<E> entries, Function<E, C> read, Function<List<C>, CompletionStage<List<SecurityResult>>> ask) {
        List<C> changes = new ArrayList<>();
        Map<Integer, Refusal> unreadable = new HashMap<>();
        for (int place = 0; place < entries.size(); place++) {
            try {
                changes.add(read.apply(entries.get(place)));
            } catch (RefusedException refused) {
                unreadable.put(place, refused.refusal());
            }
        }
        return ask.apply(changes)
                .exceptionally(failure ->
                        Collections.nCopies(changes.size(), SecurityResult.refused(Failures.refusal(failure))))
                .thenApply(results -> {
                    Iterator<SecurityResult> decided = results.iterator();
                    List<EntryOutcome<E>> outcomes = new ArrayList<>();
                    for (E entry : entries) {
                        Refusal why = unreadable.get(outcomes.size());
                        outcomes.add(of(entry, why == null ? decided.next() : SecurityResult.refused(why)));
                    }
                    return outcomes;
                });
    }

    private static <E> EntryOutcome<E> of(E entry, SecurityResult result) {
        Refusal why = result.why();
        return why == null
                ? new EntryOutcome<>(entry, Errors.NONE.code(), null, result.deleted())
                : new EntryOutcome<>(entry, why.code().number(), why.message(), result.deleted());
    }
}
