package akkord.sharding.cli.schema;

import akkord.protocol.schema.SubjectVersion;
import akkord.sharding.cli.Connection;
import akkord.sharding.cli.Invocation;
import akkord.sharding.cli.output.MessageJson;
import akkord.sharding.cli.output.OutputFormat;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Shared by the schema commands: the node to ask, and whether to print text or JSON. */
@Command
final class RegistryCall {
    @Mixin
    private final Connection connection = new Connection();

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    @Option(names = "--output", paramLabel = "text|json", description = "For people, or for programs (default: text).")
    private OutputFormat output = OutputFormat.TEXT;

    AkkordClient open() throws InterruptedException {
        return connection.open();
    }

    <Q, R> R ask(MethodDescriptor<Q, R> method, Q request) throws InterruptedException {
        try (AkkordClient client = open()) {
            return client.call(method, request);
        }
    }

    /** The entries of all pages of a streaming method. */
    <Q, R, T> List<T> all(MethodDescriptor<Q, R> method, Q request, Function<R, List<T>> entries)
            throws InterruptedException {
        List<T> all = new ArrayList<>();
        try (AkkordClient client = open();
                AnswerStream<Q, R> pages = client.stream(method, request)) {
            for (R page = pages.next(); page != null; page = pages.next()) all.addAll(entries.apply(page));
        }
        return all;
    }

    void print(Message answer, String text) {
        Invocation.out(spec).println(output == OutputFormat.JSON ? MessageJson.of(answer) : text);
    }

    void list(List<? extends Message> all, Table table, String ifNone) {
        if (output == OutputFormat.JSON) Invocation.out(spec).println(MessageJson.of(all));
        else if (all.isEmpty()) Invocation.err(spec).println(ifNone);
        else table.print(Invocation.out(spec));
    }

    ParameterException misuse(String sentence) {
        return Invocation.misuse(spec, sentence);
    }

    /** The number of a version, or -1 for "latest". */
    int version(String text) {
        if (text.equals("latest")) return SubjectVersion.LATEST;
        if (text.matches("[1-9]\\d{0,8}")) return Integer.parseInt(text);
        throw misuse("A version is a number from 1 on, or 'latest', not '" + text + "'.");
    }
}
