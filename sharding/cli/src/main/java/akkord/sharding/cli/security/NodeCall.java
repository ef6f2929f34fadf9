package akkord.sharding.cli.security;

import akkord.sharding.cli.Connection;
import akkord.sharding.cli.Invocation;
import akkord.sharding.cli.output.MessageJson;
import akkord.sharding.cli.output.OutputFormat;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Shared by simple commands: makes one call to a node and prints the response as text or JSON. */
@Command
public class NodeCall {
    @Mixin
    private final Connection connection = new Connection();

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    @Option(names = "--output", paramLabel = "text|json", description = "For people, or for programs (default: text).")
    private OutputFormat output = OutputFormat.TEXT;

    public <Q, R> R ask(MethodDescriptor<Q, R> method, Q request) throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            return client.call(method, request);
        }
    }

    /** For a command that makes several calls. */
    public AkkordClient open() throws InterruptedException {
        return connection.open();
    }

    public void warn(String sentence) {
        Invocation.err(spec).println(sentence);
    }

    public void say(Message answer, String sentence) {
        Invocation.out(spec).println(output == OutputFormat.JSON ? MessageJson.of(answer) : sentence);
    }

    public void list(List<? extends Message> all, Table table, String ifNone) {
        if (output == OutputFormat.JSON) Invocation.out(spec).println(MessageJson.of(all));
        else if (all.isEmpty()) Invocation.err(spec).println(ifNone);
        else table.print(Invocation.out(spec));
    }

    public ParameterException misuse(String sentence) {
        return Invocation.misuse(spec, sentence);
    }
}
