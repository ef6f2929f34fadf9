package akkord.protocol.schemas;

import static akkord.protocol.schemas.TestSchemas.assertRefused;
import static akkord.protocol.schemas.TestSchemas.avro;
import static akkord.protocol.schemas.TestSchemas.hex;
import static akkord.protocol.schemas.TestSchemas.proto;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.schemas.wire.Envelope;
import akkord.protocol.schemas.wire.Payload;
import akkord.protocol.schemas.wire.SchemaId;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class EnvelopeTest {

    private static final ParsedSchema FILE = proto("message A {} message B { message C { int32 n = 1; } }");

    @Test
    void theIdAndTheMessageIndexesStandInFrontOfThePayload() {
        assertThat(Envelope.wrap(258, FILE.payloadType(), new byte[0]))
                .isEqualTo(hex("00 00000102 00").array());
        assertThat(Envelope.wrap(258, avro("'int'").payloadType(), new byte[] {2}))
                .isEqualTo(hex("00 00000102 02").array());
        byte[] nested = Envelope.wrap(258, FILE.payloadType("B.C"), new byte[] {8, 7});
        assertThat(nested).isEqualTo(hex("00 00000102 04 02 00 0807").array());

        Envelope envelope = Envelope.of(ByteBuffer.wrap(nested), null);

        assertThat(envelope.schemaId()).isEqualTo(new SchemaId.Numeric(258));
        assertThat(envelope.open(FILE).toJson(JsonStyle.PLAIN)).asString(UTF_8).isEqualTo("{\"n\":7}");
    }

    @Test
    void aHeaderNamesTheSchemaByItsGuid() {
        Envelope envelope = Envelope.of(hex("0807"), hex("01 0000000000000001 0000000000000002 04 02 00"));
        Payload payload = envelope.open(FILE);

        assertThat(envelope.schemaId()).isEqualTo(new SchemaId.Guid(new UUID(1, 2)));
        assertThat(payload.type().name()).isEqualTo("B.C");
        assertThat(payload.bytes()).isEqualTo(hex("0807"));
    }

    @Test
    void otherBytesNameNoSchemaOrNoMessage() {
        for (String bytes : List.of("", "00 000001", "7b 00000001", "01 00000001"))
            assertThat(Envelope.of(hex(bytes), null)).isNull();
        assertRefused(() -> Envelope.of(hex("00 00000001"), null).open(FILE), "truncated");
        assertRefused(() -> Envelope.of(hex("00 00000001 feffffff0f"), null).open(FILE), "2147483647 message indexes");
        assertRefused(() -> Envelope.of(hex("00 00000001 02 01"), null).open(FILE), "no message at the indexes [-1]");
    }

    @Test
    void theDefaultLimitsAreThoseOfTheSettings() {
        assertThat(SchemaLimits.from(ConfigFactory.parseResources("reference.conf")
                        .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true))))
                .isEqualTo(SchemaLimits.DEFAULTS);
    }
}
