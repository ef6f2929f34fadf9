package akkord.system.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.RunningNode;
import akkord.system.kafka.Debian;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Debian's Prometheus, scraping one node. */
final class Prometheus implements AutoCloseable {

    private static final Pattern LISTENING = Pattern.compile("Listening on.* address=(127\\.0\\.0\\.1:[1-9]\\d*)");

    private final Process process;
    private final Path log;

    Prometheus(Path folder, RunningNode node) throws IOException {
        Debian.needs("prometheus", "/usr/bin/prometheus");
        log = folder.resolve("prometheus.log");
        Path settings = Files.writeString(folder.resolve("prometheus.yml"), """
                scrape_configs:
                  - job_name: akkord
                    scrape_interval: 2s
                    static_configs:
                      - targets: ['%s']
                """.formatted(node.server()));
        process = new ProcessBuilder(
                        "/usr/bin/prometheus",
                        "--config.file=" + settings,
                        "--storage.tsdb.path=" + folder.resolve("series"),
                        "--web.listen-address=127.0.0.1:0")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /** The series that an expression gives now; none until Prometheus is ready. */
    List<JsonNode> query(String expression) throws IOException {
        String said = Files.readString(log);
        assertThat(process.isAlive()).as(said).isTrue();
        Matcher address = LISTENING.matcher(said);
        if (!said.contains("Server is ready") || !address.find()) return List.of();
        var answer = Scrape.get(
                "http://" + address.group(1) + "/api/v1/query?query=" + URLEncoder.encode(expression, UTF_8));
        assertThat(answer.statusCode()).as("%s: %s", expression, answer.body()).isEqualTo(200);
        return new ObjectMapper().readTree(answer.body()).findParents("metric");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
