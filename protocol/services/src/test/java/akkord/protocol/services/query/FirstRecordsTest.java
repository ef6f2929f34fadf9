package akkord.protocol.services.query;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.FoundRecord;
import akkord.protocol.grpc.v1.QueryProgress;
import akkord.protocol.grpc.v1.QueryResponse;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class FirstRecordsTest {

    @Test
    void theResponseThatIsCutKeepsTheErrorOfAPartition() {
        QueryProgress failed = QueryProgress.newBuilder()
                .setPartition(1)
                .setError(Failure.newBuilder().setMessage("its log is damaged"))
                .build();
        QueryResponse response = QueryResponse.newBuilder()
                .addAllRecords(Collections.nCopies(3, FoundRecord.getDefaultInstance()))
                .addProgress(QueryProgress.getDefaultInstance())
                .addProgress(failed)
                .build();

        QueryResponse cut = new FirstRecords(2).cut(response);

        assertThat(cut.getRecordsCount()).isEqualTo(2);
        assertThat(cut.getProgressList()).containsExactly(failed);
    }
}
