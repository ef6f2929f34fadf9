package akkord.actors.share.core;

import akkord.protocol.share.DeadLetter;
import akkord.protocol.share.DeadLetters;
import akkord.protocol.share.RecordKeys;
import java.util.List;
import java.util.function.Consumer;

/** The effects of a request. They run in order, after all events have been persisted. */
public sealed interface ShareEffect {

    record Persist(ShareEvent event) implements ShareEffect {}

    /** Finds the delayed records from this offset on. The result goes to {@link ShareCore#delaysScanned}. */
    record ScanDelays(long from, int recordsMax) implements ShareEffect {}

    /**
     * Reads the ordering keys from this offset on. The result goes to {@link ShareCore#keysScanned}.
     */
    record ScanKeys(long from, RecordKeys.Source source) implements ShareEffect {}

    /** @param to called once; must not block */
    record Answer<R>(Consumer<R> to, R reply) implements ShareEffect {

        public void give() {
            to.accept(reply);
        }
    }

    /**
     * Copy these records to the dead-letter topic, and pass the result, even a failure, to {@link
     * ShareCore#lettersCopied}.
     *
     * @param copy the number of this request
     */
    record CopyLetters(int copy, List<DeadLetter> letters, DeadLetters.Numbers numbers) implements ShareEffect {}

    /** No dead letter will be written for these, because the share-partition's state was deleted on request. */
    record LettersLost(List<DeadLetter> letters) implements ShareEffect {}
}
