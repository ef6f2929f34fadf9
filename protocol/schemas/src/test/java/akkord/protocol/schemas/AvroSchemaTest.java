package akkord.protocol.schemas;

import static akkord.protocol.schemas.TestSchemas.assertInvalid;
import static akkord.protocol.schemas.TestSchemas.assertProblem;
import static akkord.protocol.schemas.TestSchemas.assertRefused;
import static akkord.protocol.schemas.TestSchemas.assertStable;
import static akkord.protocol.schemas.TestSchemas.avro;
import static akkord.protocol.schemas.TestSchemas.decode;
import static akkord.protocol.schemas.TestSchemas.encode;
import static akkord.protocol.schemas.TestSchemas.hex;
import static akkord.protocol.schemas.TestSchemas.jsonSchema;
import static akkord.protocol.schemas.TestSchemas.parse;
import static akkord.protocol.schemas.TestSchemas.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.schema.SchemaType;
import akkord.protocol.schemas.Field.Kind;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvroSchemaTest {

    private static final String ORDER = """
            {'type':'record','name':'Order','namespace':'shop','fields':[
              {'name':'id','type':'long'},
              {'name':'note','type':['null','string'],'default':null},
              {'name':'state','type':{'type':'enum','name':'State','symbols':['NEW','PAID']},'default':'NEW'},
              {'name':'at','type':{'type':'long','logicalType':'timestamp-millis'}},
              {'name':'lines','type':{'type':'array','items':{'type':'record','name':'Line','fields':[
                {'name':'price','type':{'type':'bytes','logicalType':'decimal','precision':6,'scale':2}}]}}},
              {'name':'tags','type':{'type':'map','values':'bytes'},'default':{}}]}""";

    private static String record(String fields) {
        return "{'type':'record','name':'R','fields':[" + (fields == null ? "" : fields) + "]}";
    }

    @Test
    void aRecordHasBothStylesOfJson() {
        ParsedSchema order = avro(ORDER);
        String plain = "{'id':9007199254740993,'note':'crème 😀','state':'PAID','at':'1969-12-31T23:59:59.750Z',"
                + "'lines':[{'price':0.65}],'tags':{'a':'QUI='}}";
        String standard = "{'id':9007199254740993,'note':{'string':'crème 😀'},'state':'PAID','at':-250,"
                + "'lines':[{'price':'A'}],'tags':{'a':'AB'}}";

        ByteBuffer payload = encode(order, plain, JsonStyle.PLAIN);

        assertThat(decode(order, payload, JsonStyle.PLAIN)).isEqualTo(quoted(plain));
        assertThat(decode(order, payload, JsonStyle.STANDARD)).isEqualTo(quoted(standard));
        assertThat(encode(order, standard, JsonStyle.STANDARD)).isEqualTo(payload);
    }

    @Test
    void missingFieldsTakeTheirDefaults() {
        assertThat(encode(avro(ORDER), "{'id':1,'at':2,'lines':[]}", JsonStyle.PLAIN))
                .isEqualTo(hex("02 00 00 04 00 00"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'at':0,'lines':[]}                          | field id: it is missing and has no default
            {'id':1.5}                                   | field id: expected an integer of 64 bits, found 1.5
            {'id':1,'nope':2}                            | field nope: Order has no such field
            {'id':1,'note':5}                            | field note: expected a string, found 5
            {'id':1,'note':'\\ud800'}                    | unpaired surrogate
            {'id':1,'state':'LOST'}                      | field state: expected one of NEW, PAID
            {'id':1,'at':'noon'}                         | such as 1970-01-01T00:00:00Z
            {'id':1,'at':0,'lines':[{'price':0.001}]}    | field lines[0].price: expected a number of at most 6 digits
            {'id':1e999999999}                           | exponent beyond 1000
            {'id':1,'id':1}                              | twice
            {'id':                                       | it is not JSON
            """)
    void jsonThatDoesNotMatchIsRefusedByItsField(String json, String words) {
        assertRefused(() -> encode(avro(ORDER), json, JsonStyle.PLAIN), words);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            02 00 00 04 00                    | field tags: the payload is truncated
            02 00 00 04 00 00 00              | 1 byte follows the last field
            02 04                             | field note: the index 2 is outside of the 2 branches
            02 02 02 ff                       | field note: the string is not UTF-8
            02 02 fe ff ff ff 0f              | field note: the payload is truncated: 2147483647 bytes are needed
            02 00 04                          | field state: the index 2 is outside of the 2 symbols
            02 00 00 04 04 00 01              | field lines[1].price: a length is negative
            02 00 00 04 00 02 02 61 08        | field tags.a: the payload is truncated
            ff ff ff ff ff ff ff ff ff ff 01  | field id: a number has more than 64 bits
            """)
    void aBadPayloadIsRefusedByItsField(String payload, String words) {
        assertRefused(() -> avro(ORDER).payloadType().check(hex(payload)), words);
    }

    @Test
    void blocksThatStateTheirSizeAreRead() {
        assertThat(decode(avro("{'type':'array','items':'int'}"), hex("03 04 02 04 02 06 00"), JsonStyle.PLAIN))
                .isEqualTo("[1,2,3]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'int'                           | 82 80 80 80 80 00             | written in 6 bytes
            ['null','int']                  | 80 80 80 80 80 00             | written in 6 bytes
            'string'                        | 82 80 80 80 80 00 61          | written in 6 bytes
            'long'                          | 80 80 80 80 80 80 80 80 80 02 | more than 64 bits
            {'type':'array','items':'int'}  | 03 02 02 04 00                | a size of 1 bytes, but its items have 2
            {'type':'map','values':'int'}   | 01 08 02 61 02 00             | a size of 4 bytes, but its items have 3
            """)
    void anEncodingThatReadersRefuseOrMisreadIsRefused(String schema, String payload, String words) {
        assertRefused(() -> avro(schema).payloadType().check(hex(payload)), words);
    }

    @Test
    void theLongestNumbersAndNestedBlocksWithSizesPass() {
        assertThat(decode(avro("'int'"), hex("ff ff ff ff 0f"), JsonStyle.PLAIN))
                .isEqualTo("" + Integer.MIN_VALUE);
        assertThat(decode(avro("'long'"), hex("ff".repeat(9) + "01"), JsonStyle.PLAIN))
                .isEqualTo("" + Long.MIN_VALUE);
        ParsedSchema nested = avro("{'type':'array','items':{'type':'array','items':'int'}}");
        assertThat(decode(nested, hex("01 08 01 02 02 00 00"), JsonStyle.PLAIN)).isEqualTo("[[1]]");
    }

    @Test
    void topLevelBytesHaveNoLengthAsInConfluentsSerializers() {
        assertThat(encode(avro("'bytes'"), "'QUI='", JsonStyle.PLAIN)).isEqualTo(hex("41 42"));
        assertThat(decode(avro("'bytes'"), hex("41 42"), JsonStyle.STANDARD)).isEqualTo("\"AB\"");
    }

    @Test
    void payloadsThatExpandWithoutEndMeetALimit() {
        ParsedSchema nulls = avro("{'type':'array','items':'null'}");
        assertRefused(() -> nulls.payloadType().check(hex("fe ff ff ff ff ff ff ff 7f 00")), "max-steps");
        ParsedSchema list = avro(record("{'name':'next','type':['null','R']}"));
        assertRefused(() -> list.payloadType().check(hex("02".repeat(100_000) + "00")), "max-payload-depth");
        ParsedSchema wide =
                avro("{'type':'array','items':" + record("{'name':'" + "n".repeat(499) + "','type':'null'}") + "}");
        assertRefused(() -> decode(wide, hex("80 80 04 00"), JsonStyle.PLAIN), "max-decoded-size");
    }

    @Test
    void referencesAreResolvedInAnyOrderAndStayOutOfTheText() {
        Map<String, String> references = new TreeMap<>(Map.of(
                "a.Customer",
                        quoted("{'type':'record','name':'a.Customer','fields':[{'name':'home','type':'z.Town'}]}"),
                "z.Town", quoted("{'type':'enum','name':'z.Town','symbols':['ROME']}")));
        ParsedSchema schema = parse(SchemaType.AVRO, record("{'name':'by','type':'a.Customer'}"), references);

        assertThat(schema.canonical()).isEqualTo(quoted(record("{'name':'by','type':'a.Customer'}")));
        assertThat(decode(schema, hex("00"), JsonStyle.PLAIN)).isEqualTo(quoted("{'by':{'home':'ROME'}}"));
        assertStable(schema, references);
        assertStable(parse(SchemaType.AVRO, "['a.Customer','z.Town']", references), references);
        assertStable(parse(SchemaType.AVRO, "'a.Customer'", references), references);
    }

    @Test
    void theFormsIgnoreWhiteSpaceAndOrder() {
        ParsedSchema one = avro("{'name':'E', 'type':'enum','symbols':['A'],'y':1,'x':{'b':1,'a':2}}");
        ParsedSchema other = avro("{'type':'enum','name':'E','x':{'a':2,'b':1},'y':1,'symbols':[ 'A' ]}");

        assertThat(avro("{'type':'string'}").canonical()).isEqualTo("\"string\"");
        assertThat(one.canonical()).isNotEqualTo(other.canonical());
        assertThat(one.normalized()).isEqualTo(other.normalized());
        assertStable(one, Map.of());
        assertStable(avro(ORDER), Map.of());
    }

    @Test
    void invalidSchemasAreRefusedWithTheCause() {
        assertInvalid(() -> avro("{'type':"), "not JSON");
        assertInvalid(() -> avro("{'type':'fixed','size':1,'name':'" + "n".repeat(501) + "'}"), "500 characters");
        assertInvalid(() -> avro(record("{'name':'a','type':'Missing'}")), "Missing");
        assertInvalid(() -> avro("'Missing'"), "Missing");
        assertInvalid(() -> avro(record("{'name':'a','type':'int'},{'name':'a','type':'int'}")), "Duplicate field a");
        assertInvalid(() -> avro(record("{'name':'me','type':'R'}")), "circular");
        assertInvalid(
                () -> avro("{'type':'array','items':".repeat(101) + "'int'" + "}".repeat(101)), "max-schema-depth");
        assertInvalid(() -> avro("{'type':'int','doc':'" + "x".repeat(1 << 20) + "'}"), "max-schema-size");
    }

    @Test
    void fieldsHaveTheKindsOfThePlainStyle() {
        assertThat(avro(ORDER).payloadType().fields())
                .map(Field::kind)
                .containsExactly(Kind.LONG, Kind.STRING, Kind.STRING, Kind.TIMESTAMP, Kind.JSON, Kind.JSON);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'name':'a','type':'long'}                    | {'name':'a','type':'int'}  |
            {'name':'a','type':'int'}                     | {'name':'a','type':'long'} | field a: the writer's long cannot be read as int
            {'name':'a','type':'int','default':1}         |                            |
            {'name':'a','type':'int'}                     |                            | field a: the writer does not have it, and the reader has no default
            {'name':'a','type':'int','default':null}      |                            | the reader's default is not a value of its type
                                                          | {'name':'a','type':'int'}  |
            {'name':'b','type':'int','aliases':['a']}     | {'name':'a','type':'int'}  |
            {'name':'a','type':'int'}                     | {'name':'a','type':['null','int']} | the writer's null cannot be read as int
            {'name':'a','type':['null',{'type':'record','name':'I','fields':[{'name':'b','type':'int'}]}]} | {'name':'a','type':{'type':'record','name':'I','fields':[]}} | field a.b:
            {'name':'a','type':{'type':'enum','name':'E','symbols':['A']}} | {'name':'a','type':{'type':'enum','name':'E','symbols':['A','B']}} | lacks the writer's B
            {'name':'a','type':{'type':'bytes','logicalType':'decimal','precision':4,'scale':1}} | {'name':'a','type':{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}} | decimal(4, 2) cannot be read as decimal(4, 1)
            """)
    void anIncompatibilityNamesTheFieldAndTheReason(String reader, String writer, String words) {
        assertProblem(avro(record(reader)), avro(record(writer)), words);
    }

    @Test
    void anotherFormatIsIncompatible() {
        assertProblem(avro("'int'"), jsonSchema("{}"), "the reader's format is AVRO, the writer's is JSON");
    }
}
