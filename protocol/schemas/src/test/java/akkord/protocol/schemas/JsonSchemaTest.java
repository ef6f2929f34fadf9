package akkord.protocol.schemas;

import static akkord.protocol.schemas.TestSchemas.assertInvalid;
import static akkord.protocol.schemas.TestSchemas.assertProblem;
import static akkord.protocol.schemas.TestSchemas.assertRefused;
import static akkord.protocol.schemas.TestSchemas.assertStable;
import static akkord.protocol.schemas.TestSchemas.buffer;
import static akkord.protocol.schemas.TestSchemas.encode;
import static akkord.protocol.schemas.TestSchemas.jsonSchema;
import static akkord.protocol.schemas.TestSchemas.parse;
import static akkord.protocol.schemas.TestSchemas.quoted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.schema.SchemaType;
import akkord.protocol.schemas.Field.Kind;
import akkord.protocol.schemas.parser.SchemaParser;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonSchemaTest {

    private static final String ORDER = """
            {'title':'Order','type':'object','required':['id'],'additionalProperties':false,'properties':{
              'id':{'type':'integer','minimum':1},
              'at':{'type':'string','format':'date-time'},
              'code':{'type':['string','null'],'pattern':'^(?!X)[A-Z]+$'},
              'lines':{'type':'array','uniqueItems':true,'items':{'oneOf':[{'type':'null'},{'$ref':'#/$defs/line'}]}}},
             '$defs':{'line':{'type':'object','properties':{'price':{'type':'number'}}}}}""";

    private static void check(ParsedSchema schema, String json) {
        schema.payloadType().check(buffer(json));
    }

    @Test
    void aShortSchemaWhoseParsedFormWouldFillTheHeapIsRefused() {
        assertInvalid(() -> jsonSchema("{'anyOf':[" + "{},".repeat(190_000) + "{}]}"), "too many parts");
    }

    @Test
    void aMatchingPayloadIsKeptButForWhiteSpace() {
        ParsedSchema order = jsonSchema(ORDER);

        assertThat(encode(order, "{ 'id': 12345678901234567890123,\n'at': 'a b', 'code': 'AB' }", JsonStyle.PLAIN))
                .isEqualTo(buffer("{'id':12345678901234567890123,'at':'a b','code':'AB'}"));
        assertThat(order.payloadType().name()).isEqualTo("Order");
        assertThat(order.payloadType().fields())
                .map(Field::kind)
                .containsExactly(Kind.LONG, Kind.TIMESTAMP, Kind.STRING, Kind.JSON);
        assertStable(order, Map.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {}                                             | field id: required property
            {'id':0}                                       | field id: must have a minimum value of 1
            {'id':1,'x':1}                                 | field x:
            {'id':1,'code':'XA'}                           | field code: does not match
            {'id':1,'code':'A\\n'}                         | field code: does not match
            {'id':1,'lines':[null,{'price':'x'}]}          | field lines[1].price: string found, number expected
            {'id':1,'lines':[{'price':1},{'price':1.0}]}   | field lines: must have only unique items
            {'id':1} 2                                     | a second value follows
            {'id':1                                        | it is not JSON
            """)
    void aBadPayloadIsRefusedByItsField(String json, String words) {
        assertRefused(() -> check(jsonSchema(ORDER), json), words);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            http://json-schema.org/draft-04/schema#        | 'id':'urn:a','minimum':1,'exclusiveMinimum':true  | 2    | 1
            https://json-schema.org/draft-06/schema        | 'const':2                                         | 2    | 1
            http://json-schema.org/draft-07/schema#        | 'id':'a','items':[true],'additionalItems':false   | [1]  | [1,2]
            https://json-schema.org/draft/2019-09/schema   | 'unevaluatedProperties':false,'allOf':[{'properties':{'a':{}}}] | {'a':1} | {'b':1}
            https://json-schema.org/draft/2020-12/schema   | 'prefixItems':[true],'items':false                | [1]  | [1,2]
            https://json-schema.org/draft/2020-12/schema   | 'contains':{},'minContains':3,'maxContains':1      | 1    | [1]
            """)
    void eachDraftHasItsOwnKeywords(String draft, String keywords, String good, String bad) {
        ParsedSchema schema = jsonSchema("{'$schema':'" + draft + "'," + keywords + "}");

        check(schema, good);
        assertRefused(() -> check(schema, bad), "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ' ', quoteCharacter = '`', textBlock = """
            ^[\\\\w.-]+@[^[]{2,3}$ a.b@xyz a@[x
            ^(a|b)\\\\1\\\\/{$ aa/{ ab/{
            ^\\\\p{Lu}[^]\\\\u00e9+?$ Axé Axe
            (?i)^[a&&b]x*$ &X c
            """)
    void patternsAreThoseOfJavaScript(String pattern, String good, String bad) {
        ParsedSchema schema = jsonSchema("{'pattern':'" + pattern + "'}");

        check(schema, "'" + good + "'");
        assertRefused(() -> check(schema, "'" + bad + "'"), "does not match");
    }

    @Test
    void patternsThatBacktrackForEverMeetALimit() {
        for (String pattern :
                List.of("^(a+)+\\\\1b", "(.*){1,30}[bc]", "$" + "(|)".repeat(60) + "(?!)", "$((){99999}){99999}(?!)"))
            assertThatThrownBy(() -> check(jsonSchema("{'pattern':'" + pattern + "'}"), "'" + "a".repeat(60) + "'"))
                    .as(pattern)
                    .isInstanceOf(InvalidPayloadException.class)
                    .hasMessageContaining("pattern");
        assertRefused(() -> check(jsonSchema("{'pattern':'^(a+)+\\\\1b'}"), "'" + "a".repeat(60) + "'"), "max-steps");
        assertRefused(
                () -> check(jsonSchema("{'pattern':'^(a|bb)*$'}"), "'" + "abb".repeat(200_000) + "'"),
                "repeats a group too often");
    }

    @Test
    void schemasAndPayloadsThatExpandWithoutEndMeetALimit() {
        String doubling = IntStream.range(0, 60)
                .mapToObj(n -> "'d" + n + "':{'allOf':[{'$ref':'#/$defs/d" + (n + 1) + "'},{'$ref':'#/$defs/d" + (n + 1)
                        + "'}]},")
                .collect(Collectors.joining("", "{'$ref':'#/$defs/d0','$defs':{", "'d60':{'type':'integer'}}}"));
        assertRefused(() -> check(jsonSchema(doubling), "1"), "max-steps");
        assertProblem(jsonSchema(doubling), jsonSchema("{'type':'integer','minimum':1}"), "max-steps");
        assertRefused(() -> check(jsonSchema("{}"), "[".repeat(101) + "]".repeat(101)), "max-payload-depth");
        assertRefused(() -> check(jsonSchema("{}"), "[" + "0,".repeat(200_000) + "0]"), "max-json-values");
        check(jsonSchema("{'items':{'$ref':'#'}}"), "[".repeat(100) + "]".repeat(100));
    }

    @Test
    void workWithinTheLimitOfStepsStillMeetsTheLimitOfCpuTime() {
        SchemaLimits hasty = TestSchemas.defaultsWithCpuTime(Duration.ZERO);
        ParsedSchema schema =
                new SchemaParser(hasty).parse(new SchemaSource(SchemaType.JSON, quoted("{'items':{'minimum':0}}")));

        assertRefused(() -> check(schema, "[" + "0.5,".repeat(150_000) + "0]"), "max-cpu-time");
    }

    @Test
    void keywordsOfTheNewerDraftsAreNotOverlookedInAComparison() {
        String newer = "{'$schema':'https://json-schema.org/draft/2020-12/schema',";

        assertProblem(
                jsonSchema(newer + "'contains':{}}"), jsonSchema(newer + "'contains':{},'minContains':0}"), "contains");
        assertProblem(
                jsonSchema(newer + "'contains':{},'maxContains':1}"),
                jsonSchema("{'contains':{},'maxContains':1}"),
                "contains");
        assertProblem(jsonSchema(newer + "'items':{'$dynamicRef':'#'}}"), jsonSchema("{}"), "$dynamicRef");
    }

    @Test
    void referencesAreFoundByNameOrId() {
        Map<String, String> references = Map.of(
                "common/customer.json", quoted("{'properties':{'home':{'$ref':'urn:town#/$defs/name'}}}"),
                "town", quoted("{'$id':'urn:town','$defs':{'name':{'type':'string'}}}"));
        for (String id : List.of("", "'$id':'https://shop.example/order.json',")) {
            ParsedSchema schema = parse(
                    SchemaType.JSON, "{" + id + "'properties':{'by':{'$ref':'common/customer.json'}}}", references);
            assertRefused(() -> check(schema, "{'by':{'home':1}}"), "field by.home:");
            assertProblem(
                    schema,
                    jsonSchema("{'properties':{'by':{'properties':{'home':{'type':'null'}}}}}"),
                    "field by.home:");
        }
    }

    @Test
    void noReferenceIsReadFromAFileOrTheClassPath(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("there.json"), "{}");
        for (String uri :
                List.of(file.toUri().toString(), "classpath:draft-07/schema", "https://schemas.invalid/a.json"))
            assertInvalid(() -> jsonSchema("{'$ref':'" + uri + "'}"), "is not among the schema's references");
        assertInvalid(() -> jsonSchema("{'$schema':'" + file.toUri() + "'}"), "no meta-schema is fetched");
    }

    @Test
    void invalidSchemasAreRefusedWithTheCause() {
        assertInvalid(() -> jsonSchema("{'properties':{'a':{'type':'strin'}}}"), "at properties.a.type");
        assertInvalid(() -> jsonSchema("[]"), "invalid");
        assertInvalid(() -> jsonSchema("{'$id':'urn:" + "n".repeat(500) + "','type':'null'}"), "500 characters");
        assertInvalid(() -> jsonSchema("{'pattern':'(a'}"), "The pattern \"(a\" is invalid");
        assertInvalid(() -> jsonSchema("{'patternProperties':{'^*':{}}}"), "nothing to repeat");
        assertInvalid(() -> jsonSchema("{'$ref':'#/definitions/none'}"), "none");
        assertInvalid(() -> jsonSchema("{'anyOf':[{'type':'null'},{'$ref':'#'}]}"), "circular");
        assertInvalid(() -> jsonSchema("{'not':".repeat(101) + "{}" + "}".repeat(101)), "max-schema-depth");
        assertInvalid(
                () -> parse(SchemaType.JSON, "{'$ref':'a/x'}", Map.of("a/x", quoted("{'items':{'$ref':'a/x'}}"))),
                "circular");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'type':'number'}                                  | {'type':'integer'}                       |
            {'type':'integer'}                                 | {'type':'number'}                        | a number with a fraction
            {'minimum':1}                                      | {'type':'integer','exclusiveMinimum':0}  |
            {'maxLength':3}                                    | {'maxLength':4}                          | the reader's maxLength is 3, and the writer's is 4
            {'enum':[1,2,3]}                                   | {'enum':[1,2]}                           |
            {'properties':{'a':{'enum':[1]}}}                  | {'properties':{'a':{'enum':[1,2]}}}      | field a: the writer allows 2
            {'properties':{'a':{'type':'string'}}}             | {}                                       | field a: only the reader describes this property, but the writer's object is open
            {'properties':{'a':{'type':'string'}},'additionalProperties':false} | {'additionalProperties':false} |
            {}                                                 | {'properties':{'a':{'type':'string'}}}   |
            {'additionalProperties':false}                     | {'properties':{'a':{}},'additionalProperties':false} | field a: the writer allows this property
            {'additionalProperties':false}                     | {}                                       | allows additional properties
            {'required':['a']}                                 | {}                                       | field a: the reader requires it
            {'items':{'type':'string'}}                        | {'items':{'type':['string','null']}}     | field []: the writer allows null
            {'oneOf':[{'type':'null'},{'type':'string'}]}      | {'type':'string','minLength':1}          |
            {'oneOf':[{'minLength':1},{'maxLength':5}]}        | {'type':'string','minLength':1}          | several branches
            {'oneOf':[{'type':'object','properties':{'k':{'const':1}}},{'type':'object','properties':{'k':{'const':2}}}]} | {'type':'object','required':['k'],'properties':{'k':{'const':1}}} |
            {'type':['array','null'],'items':{'$ref':'#'}}     | {'type':'array','items':{'$ref':'#'}}    |
            {'type':'array','items':{'$ref':'#'}}              | {'type':['array','null'],'items':{'$ref':'#'}} | allows null
            """)
    void anIncompatibilityNamesTheFieldAndTheReason(String reader, String writer, String words) {
        assertProblem(jsonSchema(reader), jsonSchema(writer), words);
    }

    @Test
    void aWholeNumberWithAFractionPartIsNoIntegerInDraft4() {
        ParsedSchema old = jsonSchema("{'$schema':'http://json-schema.org/draft-04/schema#','type':'integer'}");
        ParsedSchema current = jsonSchema("{'type':'integer'}");
        check(current, "1.0");
        assertRefused(() -> check(old, "1.0"), "integer");

        assertProblem(old, current, "written like 1.0");
        assertProblem(old, jsonSchema("{'enum':[1,2]}"), "the writer allows");
        assertProblem(current, old, null);
        assertProblem(current, jsonSchema("{'enum':[1,2]}"), null);
        assertProblem(
                old,
                jsonSchema("{'$schema':'http://json-schema.org/draft-04/schema#','type':'integer','enum':[1]}"),
                null);
    }
}
