package akkord.sharding.cli.consume;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.DecodedPayload;
import akkord.protocol.grpc.v1.DecodedRecord;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Header;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class RecordJsonTest {

    @Test
    void textBytesAndDecodedValuesStandInOneLine() {
        FetchedRecord record = FetchedRecord.newBuilder()
                .setOffset(7)
                .setTimestampMs(9)
                .setKey(ByteString.copyFromUtf8("\"ü😀\n\u001f"))
                .addHeaders(Header.newBuilder().setName("binary").setValue(ByteString.fromHex("ff".repeat(60))))
                .addHeaders(Header.newBuilder().setName("absent"))
                .build();
        DecodedRecord decoded = DecodedRecord.newBuilder()
                .setValue(DecodedPayload.newBuilder().setJson("{\"n\":1.50}").setSchemaId(3))
                .build();

        assertThat(RecordJson.of("t", 2, record, decoded, 1)).isEqualTo("""
                {"topic":"t","partition":2,"offset":7,"timestamp":9,"deliveries":1,"key":"\\"ü😀\\n\\u001f",\
                "value":{"n":1.50},"value_schema_id":3,\
                "headers":[{"name":"binary","value":{"base64":"%s"}},{"name":"absent","value":null}]}
                """.formatted("/".repeat(80)));
    }
}
