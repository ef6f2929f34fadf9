package akkord.protocol.door.kafka.produce;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.partition.BatchValidator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The parts of the node that Produce needs besides the partitions. */
public interface ProduceContext {

    MetadataCache metadata();

    MemoryBudget memory();

    /** Called for each batch of a topic that requires schemas. A door without a node refuses these batches. */
    default BatchValidator validator() {
        return (topic, validation, batch) -> CompletableFuture.completedFuture(Optional.of(
                new NotAppended(new Refusal(ErrorCode.INVALID_RECORD, "this node has no schema registry"))));
    }
}
