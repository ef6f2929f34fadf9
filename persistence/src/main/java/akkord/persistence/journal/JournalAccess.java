package akkord.persistence.journal;

import akkord.persistence.journal.state.JournalState;
import akkord.persistence.journal.state.Operation;
import akkord.persistence.journal.state.Outcome;
import java.util.concurrent.CompletableFuture;

/** This node's access to the journal: through its own files, or through other voters. */
interface JournalAccess {

    CompletableFuture<Outcome> submit(Operation operation);

    /** Returns a state with all writes to that id that were confirmed, on any node, before this call. */
    CompletableFuture<JournalState> read(String persistenceId);
}
