package akkord.persistence.journal;

import akkord.persistence.journal.state.JournalState;
import akkord.persistence.journal.state.Operation;
import akkord.persistence.journal.state.Outcome;
import java.util.concurrent.CompletableFuture;

/** How what runs on this node reaches the journal: by its own files, or through other voters. */
interface JournalAccess {

    CompletableFuture<Outcome> submit(Operation operation);

    /** A state that has all of that id that was confirmed, on any node, before this call. */
    CompletableFuture<JournalState> read(String persistenceId);
}
