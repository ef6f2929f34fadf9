package akkord.system.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Akkord;
import akkord.system.Akkord.Outcome;
import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import akkord.system.monitor.Browser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** SQL by gRPC through {@code akkord sql} and its shell, by HTTP, and in the console. */
@ExtendWith(SqlNode.Shared.class)
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("sql node")
class SqlCommandAndHttpTest {

    private static final String QUERY = "SELECT item, price, extra FROM sales";

    private final SqlNode node;

    SqlCommandAndHttpTest(SqlNode node) {
        this.node = node;
    }

    @BeforeAll
    static void sell(SqlNode node) throws Exception {
        node.topic(
                "sales",
                "{'item':'tea, green','price':2.5,'extra':{'a':[1]}}",
                "{'item':'x\\ny','price':10}",
                "{'item':'jam','price':'free'}");
    }

    @Test
    void theCommandPrintsATableCsvOrJsonAndItsNoticesApart() {
        Outcome table = node.process.run("sql", "--lenient", QUERY).succeeded();
        assertThat(table.out()).isEqualTo("""
                item        price  extra
                ----------  -----  ---------
                tea, green    2.5  {"a":[1]}
                x\\ny           10  NULL
                jam          NULL  NULL
                """);
        assertThat(table.err()).contains("1 record of \"sales\" has a field \"price\"");
        assertThat(node.process
                        .run("sql", QUERY + " WHERE price < $1", "--parameter=3", "--lenient", "--output=csv")
                        .succeeded()
                        .out())
                .isEqualTo("item,price,extra\n\"tea, green\",2.5,\"{\"\"a\"\":[1]}\"\n");
        assertThat(node.process
                        .run((QUERY + " LIMIT 1; SELECT ';' AS s").getBytes(UTF_8), "sql", "--output=json")
                        .succeeded()
                        .out())
                .isEqualTo("{\"item\":\"tea, green\",\"price\":2.5,\"extra\":{\"a\":[1]}}\n{\"s\":\";\"}\n");
    }

    @Test
    void aBadValueFailsTheCommandAndAnHttpRequest() throws Exception {
        String sum = "SELECT sum(price) FROM sales";
        Outcome failed = node.process.run("sql", sum);
        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(failed.out()).isEmpty();
        assertThat(failed.err()).contains("at offset 2", "CREATE TABLE", "--lenient");
        assertThat(node.process
                        .run("sql", "SET lenient = on; " + sum, "--output=csv")
                        .succeeded()
                        .out())
                .isEqualTo("sum\n12.5\n");

        HttpResponse<String> refused = post("application/sql", "*/*", sum);
        assertThat(refused.body())
                .contains("\"sqlstate\":\"22000\"", "at offset 2")
                .doesNotContain("12.5");
    }

    @Test
    void csvHasTheValuesUnchangedUnlessItIsForASpreadsheet() {
        String formula = "SELECT '=1+1' AS f, '+41 31' AS phone, -1 AS n";
        assertThat(node.process.run("sql", formula, "--output=csv").succeeded().out())
                .isEqualTo("f,phone,n\n=1+1,+41 31,-1\n");
        assertThat(node.process
                        .run("sql", formula, "--output=spreadsheet")
                        .succeeded()
                        .out())
                .isEqualTo("f,phone,n\n'=1+1,'+41 31,-1\n");
    }

    @Test
    void theCommandPointsAtAnErrorAndStopsThere() {
        Outcome wrong = node.process.run("sql", "SELECT 1,\n  prize FROM sales; SELECT 2");

        assertThat(wrong.exitCode()).isEqualTo(1);
        assertThat(wrong.out()).isEmpty();
        assertThat(wrong.err()).isEqualTo("""
                akkord: column "prize" does not exist (SQLSTATE 42703)
                    prize FROM sales
                    ^
                Perhaps you meant the column "price".
                """);
    }

    @Test
    void httpReturnsOneObjectOrEvents() throws Exception {
        String request = "{\"statement\":\"" + QUERY + " WHERE price < $1\",\"parameters\":[3],\"lenient\":true}";
        JsonNode result = new ObjectMapper()
                .readTree(post("application/json", "*/*", request).body());
        assertThat(result.path("rows")).hasToString("[[\"tea, green\",2.5,{\"a\":[1]}]]");
        assertThat(result.at("/columns/1")).hasToString("{\"name\":\"price\",\"type\":\"float8\"}");
        assertThat(result.at("/notices/0/records").asInt()).isEqualTo(1);

        assertThat(post("application/sql", "text/event-stream", "SELECT to_timestamp(1) AS t")
                        .body())
                .containsSubsequence(
                        "event: columns", "event: rows\ndata: [[\"1970-01-01T00:00:01Z\"]]", "event: done");
    }

    @Test
    void httpReportsAnEarlyErrorByItsStatusAndALateOneInTheBody() throws Exception {
        // Starts the engine, since an error is early only for ten seconds.
        post("application/sql", "*/*", "SELECT 1");
        HttpResponse<String> early = post("application/sql", "*/*", "SELECT * FROM sale");
        assertThat(early.statusCode()).isEqualTo(404);
        assertThat(early.body()).contains("\"sqlstate\":\"42P01\"", "\"position\":15");

        JsonNode late = new ObjectMapper()
                .readTree(post("application/sql", "*/*", "SELECT 1 / (n - 400000) FROM generate_series(1, 500000) n")
                        .body());
        assertThat(late.path("rows").size()).isPositive();
        assertThat(late.at("/error/sqlstate").asText()).isEqualTo("22012");
    }

    @Test
    @Tag("faults")
    void theShellCompletesRemembersAndCancels(@TempDir Path home) {
        Debian.needs("python3", "/usr/bin/python3");
        ProcessBuilder shell = new ProcessBuilder(
                "/usr/bin/python3",
                "-B",
                Akkord.home().resolve("src/test/clients/sql/shell.py").toString(),
                Akkord.home().resolve("bin/akkord").toString());
        shell.environment()
                .putAll(Map.of("HOME", home.toString(), "TERM", "xterm", "AKKORD_SERVER", node.process.server()));

        Ran.of(shell).succeeded();

        assertThat(home.resolve(".akkord_sql_history")).content().contains("max(price");
    }

    @Test
    @Tag("faults")
    void theConsoleShowsATableAPlotAndErrors() {
        Browser.runs("sql.test.js", node.process, Map.of());
    }

    private HttpResponse<String> post(String type, String accept, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.process.server() + "/sql"))
                .version(HttpClient.Version.HTTP_1_1)
                .headers("Content-Type", type, "Accept", accept)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }
}
