package akkord.system.http;

import static akkord.system.http.Http.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The schema registry's REST API. Each test has subjects of its own, and none changes the registry's settings. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(HttpNode.LOCK)
class HttpSchemasTest {

    @RegisterExtension
    static final HttpNode NODE = new HttpNode();

    private static final String ID = "{'name':'id','type':'long'}";
    private static final String NOTE = "{'name':'note','type':'string'}";
    private static final String NOTE_WITH_DEFAULT = "{'name':'note','type':'string','default':''}";

    private final Http http = NODE.http();

    @Test
    void aSchemaIsFoundByIdGuidSubjectAndTextWhateverItsWhiteSpace() {
        JsonNode added = register("found-a", avro("Found", ID)).succeeded();
        JsonNode again = register("found-b", schema("AVRO", record("Found", ID).replace(",", " ,\n ")))
                .succeeded();
        String byId = "/schemas/ids/" + added.get("id");

        assertThat(again.get("id")).isEqualTo(added.get("id"));
        assertThat(http.get(byId).succeeded().get("schema")).isEqualTo(added.get("schema"));
        assertThat(http.get(byId + "/schema").json()).isEqualTo(json(record("Found", ID)));
        assertThat(http.get("/schemas/guids/" + added.get("guid").asText())
                        .json()
                        .get("id"))
                .isEqualTo(added.get("id"));
        assertThat(http.get("/subjects/found-a/versions/latest").json()).isEqualTo(added);
        assertThat(post("/subjects/:.:found-a?normalize=False", avro("Found", ID))
                        .json())
                .isEqualTo(added);
        assertThat(http.get(byId + "/subjects").json()).isEqualTo(json("['found-a','found-b']"));
        assertThat(http.get(byId + "/versions?offset=1").json()).isEqualTo(json("[{'subject':'found-b','version':1}]"));
        assertThat(http.get("/subjects?subjectPrefix=found-&limit=1").json()).isEqualTo(json("['found-a']"));
        assertThat(http.get("/schemas?subjectPrefix=found-").json()).containsExactly(added, again);
        assertThat(http.get("/subjects?subjectPrefix=no-such").text()).isEqualTo("[]");
        post("/subjects/found-a", avro("Other", ID)).refused(40403, "has this schema");
    }

    /**
     * The subject has the fields (id), then (id, note with a default). The candidates, in the order of the columns: the note without its
     * default; only the note; and a number as the note.
     */
    @ParameterizedTest
    @CsvSource({
        "NONE,                true,  true,  true",
        "BACKWARD,            true,  true,  false",
        "BACKWARD_TRANSITIVE, false, true,  false",
        "FORWARD,             true,  false, false",
        "FORWARD_TRANSITIVE,  true,  false, false",
        "FULL,                true,  false, false",
        "FULL_TRANSITIVE,     false, false, false"
    })
    void eachLevelComparesItsVersionsInItsDirections(String level, boolean noDefault, boolean noId, boolean otherType) {
        String subject = "level-" + level;
        register(subject, avro("Level", ID)).succeeded();
        register(subject, avro("Level", ID, NOTE_WITH_DEFAULT)).succeeded();
        http.send("PUT", "/config/" + subject, "{'compatibility':'" + level + "'}")
                .succeeded();

        assertThat(isCompatible(subject, avro("Level", ID, NOTE))).isEqualTo(noDefault);
        assertThat(isCompatible(subject, avro("Level", NOTE_WITH_DEFAULT))).isEqualTo(noId);
        assertThat(isCompatible(subject, avro("Level", ID, "{'name':'note','type':'int'}")))
                .isEqualTo(otherType);
        assertThat(register(subject, avro("Level", ID, NOTE)).status()).isEqualTo(noDefault ? 200 : 409);
    }

    @Test
    void onlyTransitiveLevelsCheckThatAnOlderVersionReadsTheNewOne() {
        register("forward", avro("Forward", ID, NOTE)).succeeded();
        register("forward", avro("Forward", ID, NOTE_WITH_DEFAULT)).succeeded();

        http.send("PUT", "/config/forward", "{'compatibility':'FORWARD'}").succeeded();
        assertThat(isCompatible("forward", avro("Forward", ID))).isTrue();
        http.send("PUT", "/config/forward", "{'compatibility':'FORWARD_TRANSITIVE'}")
                .succeeded();

        register("forward", avro("Forward", ID))
                .refused(40901, "with version 1 as the reader and the new schema as the writer, field note");
    }

    @Test
    void anIncompatibilityNamesItsField() {
        register("explained", avro("Explained", ID)).succeeded();

        register("explained", avro("Explained", ID, NOTE)).refused(40901, "field note");
        JsonNode verdict = post(
                        "/compatibility/subjects/explained/versions/1?verbose=true", avro("Explained", ID, NOTE))
                .succeeded();

        assertThat(verdict.get("is_compatible").asBoolean()).isFalse();
        assertThat(verdict.get("messages").get(0).asText()).contains("version 1", "field note", "default");
        register("explained", schema("JSON", "{}")).refused(40901, "");
        post("/compatibility/subjects/explained/versions/2", avro("Explained", ID))
                .refused(40402, "no version 2");
        assertThat(isCompatible("no-such-subject", avro("Explained", ID))).isTrue();
    }

    @Test
    void deletesAreSoftFirstAndThenPermanent() {
        register("deleted", avro("Deleted", ID)).succeeded();
        String byId = "/schemas/ids/"
                + register("deleted", avro("Deleted")).succeeded().get("id");

        http.delete("/subjects/deleted/versions/2?permanent=true").refused(40407, "");
        assertThat(http.delete("/subjects/deleted/versions/latest").text()).isEqualTo("2");
        http.delete("/subjects/deleted/versions/2").refused(40406, "");
        http.get("/subjects/deleted/versions/2").refused(40402, "");
        assertThat(http.get("/subjects/deleted/versions?deleted=true").text()).isEqualTo("[1,2]");
        http.delete("/subjects/deleted?permanent=true").refused(40405, "");
        assertThat(http.delete("/subjects/deleted").text()).isEqualTo("[1]");
        http.delete("/subjects/deleted").refused(40404, "");
        http.get("/subjects/deleted/versions").refused(40401, "");
        assertThat(http.get("/subjects?subjectPrefix=deleted&deletedOnly=true").json())
                .isEqualTo(json("['deleted']"));
        http.get(byId).succeeded();

        assertThat(http.delete("/subjects/deleted?permanent=true").text()).isEqualTo("[1,2]");

        http.get(byId).refused(40403, "deleted permanently");
        http.delete("/subjects/deleted").refused(40401, "");
    }

    @Test
    void referencesComeFromTheRegistryAndKeepTheirVersions() {
        String money = "syntax = 'proto3'; package shop; message Money { int64 cents = 1; }";
        ObjectNode order = schema(
                "PROTOBUF", "syntax = 'proto3'; import 'shop/money.proto'; message Order { shop.Money total = 1; }");
        register("order", order).refused(42201, "shop/money.proto");
        order.set("references", json("[{'name':'shop/money.proto','subject':'shop/money.proto','version':1}]"));
        register("order", order).refused(42201, "there is no subject");

        register("shop%2Fmoney.proto", schema("PROTOBUF", money)).succeeded();
        JsonNode added = register("order", order).succeeded();

        assertThat(added.get("references")).isEqualTo(order.get("references"));
        assertThat(http.get("/subjects/shop%2Fmoney.proto/versions/1/referencedby")
                        .json())
                .containsExactly(added.get("id"));
        http.delete("/subjects/shop%2Fmoney.proto").refused(42206, "references");
        order.set(
                "schema",
                http.get("/schemas/ids/" + added.get("id") + "?format=serialized")
                        .json()
                        .get("schema"));
        assertThat(order.get("schema").asText()).isBase64();
        assertThat(register("order", order).json()).isEqualTo(added);
    }

    @Test
    void normalizationMakesNoVersionForAnotherOrderOfKeys() {
        http.send("PUT", "/config/normalized", "{'normalize':true}").succeeded();

        JsonNode first = register("normalized", schema("JSON", "{'type':'string','maxLength':3}"))
                .succeeded();

        assertThat(register("normalized", schema("JSON", "{'maxLength':3,'type':'string'}"))
                        .json())
                .isEqualTo(first);
    }

    @Test
    void settingsAreInheritedUntilASubjectHasItsOwn() {
        http.get("/config/settings").refused(40408, "");
        http.get("/mode/settings").refused(40409, "");
        assertThat(http.get("/config/settings?defaultToGlobal=true").json())
                .isEqualTo(http.get("/config").json());
        http.send("PUT", "/config/settings", "{'compatibility':'sideways'}").refused(42203, "BACKWARD_TRANSITIVE");
        http.send("PUT", "/config/settings", "{'alias':'other'}").refused(422, "alias");
        http.send("PUT", "/mode/settings", "{'mode':'asleep'}").refused(42204, "READONLY");

        http.send("PUT", "/config/settings", "{'compatibility':'full'}").succeeded();
        assertThat(http.delete("/config/settings").json()).isEqualTo(json("{'compatibilityLevel':'FULL'}"));

        http.send("PUT", "/mode/settings", "{'mode':'IMPORT'}").succeeded();
        JsonNode imported = register(
                        "settings", avro("Imported", ID).put("id", 5000).put("version", 7))
                .succeeded();
        assertThat(List.of(imported.get("id").asInt(), imported.get("version").asInt()))
                .containsExactly(5000, 7);
        http.send("PUT", "/mode/settings", "{'mode':'READONLY'}").succeeded();
        register("settings", avro("Imported")).refused(42205, "READONLY");
        assertThat(http.delete("/mode/settings").json()).isEqualTo(json("{'mode':'READONLY'}"));
        assertThat(register("settings", avro("Imported")).json().get("id").asInt())
                .isGreaterThan(5000);
    }

    @Test
    void aLongSchemaIsStoredUnlessItDoesNotCompress() {
        byte[] noise = new byte[300_000];
        new Random(1).nextBytes(noise);
        String repetitive = "{'description':'" + "long text ".repeat(80_000) + "'}";

        JsonNode added = register("long", schema("JSON", repetitive)).succeeded();

        assertThat(http.get("/schemas/ids/" + added.get("id") + "/schema").json())
                .isEqualTo(json(repetitive));
        register("long", schema("JSON", "{'description':'" + Base64.getEncoder().encodeToString(noise) + "'}"))
                .refused(42209, "limit");
    }

    @Test
    void badRequestsGetConfluentsCodes() {
        register("bad", schema("AVRO", "{")).refused(42201, "");
        register("bad", schema("XML", "<a/>")).refused(42201, "PROTOBUF");
        register("bad", schema("AVRO", "[".repeat(100_000))).refused(42201, "limit");
        register("bad", schema("JSON", "{'$ref':'other.json'}")).refused(42201, "other.json");
        register("bad", avro("Bad").set("ruleSet", json("{'domainRules':[{'name':'encrypt'}]}")))
                .refused(42201, "data contracts");
        register("bad", avro("Bad").put("references", 7)).refused(42201, "array");
        register("bad", avro("Bad").put("id", 7)).refused(42205, "IMPORT");
        register("x".repeat(513), avro("Bad")).refused(42208, "512");
        register(":.other:bad", avro("Bad")).refused(42208, "context");
        http.post("/subjects/bad/versions", "{}").refused(42201, "\"schema\"");
        http.get("/subjects/bad/versions/0").refused(42202, "latest");
        http.get("/subjects/bad/versions/1").refused(40401, "");
        for (String id : List.of("0", "-1", "999999999", "99999999999", "x"))
            http.get("/schemas/ids/" + id).refused(40403, "");
        http.get("/schemas/guids/x").refused(40403, "GUID");
    }

    private boolean isCompatible(String subject, JsonNode schema) {
        return post("/compatibility/subjects/" + subject + "/versions", schema)
                .succeeded()
                .get("is_compatible")
                .asBoolean();
    }

    private Http.Answer register(String subject, JsonNode schema) {
        return post("/subjects/" + subject + "/versions", schema);
    }

    private Http.Answer post(String path, JsonNode body) {
        return http.with("Content-Type", "application/vnd.schemaregistry.v1+json")
                .post(path, body.toString());
    }

    private static ObjectNode avro(String name, String... fields) {
        return schema("AVRO", record(name, fields));
    }

    private static String record(String name, String... fields) {
        return "{'type':'record','name':'" + name + "','fields':[" + String.join(",", fields) + "]}";
    }

    /** @param text with apostrophes for quotation marks */
    private static ObjectNode schema(String type, String text) {
        return JsonNodeFactory.instance.objectNode().put("schemaType", type).put("schema", text.replace('\'', '"'));
    }
}
