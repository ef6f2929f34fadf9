package akkord.protocol.partition;

import akkord.protocol.config.SchemaValidation;
import akkord.protocol.partition.AppendResult.NotAppended;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Checks the records of a produced batch against the schemas that their topic requires, on threads of its own. */
@FunctionalInterface
public interface BatchValidator {

    /**
     * @param batch one whole batch, which must stay valid and unchanged until the result is complete
     * @return the refusal of the whole batch, or empty; never fails
     */
    CompletableFuture<Optional<NotAppended>> validate(String topic, SchemaValidation validation, ByteBuffer batch);
}
