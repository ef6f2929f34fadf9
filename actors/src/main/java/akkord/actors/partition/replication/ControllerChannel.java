package akkord.actors.partition.replication;

import akkord.protocol.controller.ControllerCommand.IsrChange;
import akkord.protocol.controller.ControllerCommand.IsrChanged;
import akkord.protocol.controller.ControllerCommand.ReplicaReport;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Sends the requests of a node's replicas to the controller. Thread-safe. A request fails if it gets no response; the
 * change may then have been made or not.
 */
public interface ControllerChannel {

    /** For a node whose partitions have one replica each and are never reopened. */
    ControllerChannel NONE = new ControllerChannel() {
        @Override
        public CompletionStage<IsrChanged> propose(IsrChange change) {
            return nobody();
        }

        @Override
        public CompletionStage<IsrChanged> report(ReplicaReport report) {
            return nobody();
        }

        private CompletionStage<IsrChanged> nobody() {
            return CompletableFuture.failedFuture(new UnsupportedOperationException("this node asks no controller"));
        }
    };

    /** Proposes new in-sync replicas on behalf of a leader. */
    CompletionStage<IsrChanged> propose(IsrChange change);

    /** Reports a change in a replica's condition. */
    CompletionStage<IsrChanged> report(ReplicaReport report);
}
