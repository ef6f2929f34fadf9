package akkord.sharding.cli.sql;

import akkord.protocol.config.TextFile;
import akkord.protocol.grpc.v1.SqlParameter;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.sharding.cli.InterruptHook;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.cli.output.Terminal;
import akkord.sharding.client.AkkordClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord sql}. */
@Command(
        name = "sql",
        description = {
            "Run SQL on the topics, in PostgreSQL's dialect.",
            "A topic is a table: the fields of its JSON values, and _partition, _offset, _timestamp, _key, _value and _headers.",
            "Without a statement it opens a shell, or reads statements from standard input if that is no terminal."
        },
        footer = {
            "",
            "Examples:",
            "  akkord sql \"SELECT customer, sum(amount) FROM orders GROUP BY 1 ORDER BY 2 DESC LIMIT 10\"",
            "  akkord sql 'SELECT * FROM latest.customers WHERE _key = $1' --parameter 4711 --output json",
            "  akkord sql --file report.sql --output csv > report.csv",
            "  akkord sql"
        })
public final class SqlCommand extends NodeCommand {

    @Parameters(paramLabel = "SQL", arity = "0..1", description = "Statements, separated by semicolons.")
    private @Nullable String statements;

    @Option(names = "--file", paramLabel = "FILE", description = "Read the statements from this file.")
    private @Nullable Path file;

    @Option(names = "--parameter", paramLabel = "VALUE", description = "The value of $1; repeat it for $2 and so on.")
    private final List<String> parameters = new ArrayList<>();

    @Option(
            names = "--output",
            paramLabel = "FORMAT",
            description =
                    "table (default), csv, or json for an object a line. spreadsheet is csv with an apostrophe before each text that a spreadsheet would run as a formula.")
    private ResultFormat output = ResultFormat.TABLE;

    @Option(names = "--time-zone", paramLabel = "ZONE", description = "For reading and showing times (default: UTC).")
    private String timeZone = "";

    @Option(names = "--lenient", description = "Read a value that does not fit its column as NULL, instead of failing.")
    private boolean lenient;

    @Option(names = "--quiet", description = "No progress on standard error.")
    private boolean quiet;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (statements != null && file != null) throw misuse("Give the statements or --file, not both.");
        try (AkkordClient client = connection.open()) {
            StatementRunner runner =
                    new StatementRunner(client, out(), err(), settings(), !quiet && Terminal.isStandardError());
            if (statements == null && file == null && Terminal.isStandardInput()) {
                new SqlShell(runner, output, out(), err()).run();
                return 0;
            }
            String script = script();
            try (InterruptHook interrupt = InterruptHook.calls(runner::cancel)) {
                return runner.runAll(script, output) ? 0 : 1;
            }
        }
    }

    private SqlRequest settings() {
        SqlRequest.Builder request =
                SqlRequest.newBuilder().setTimeZone(timeZone).setLenient(lenient);
        parameters.forEach(
                value -> request.addParameters(SqlParameter.newBuilder().setText(value)));
        return request.build();
    }

    private String script() throws IOException {
        if (statements != null) return statements;
        return file != null ? TextFile.read(file) : TextFile.decode("standard input", System.in.readAllBytes());
    }
}
