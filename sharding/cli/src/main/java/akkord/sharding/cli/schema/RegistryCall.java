package akkord.sharding.cli.schema;

import akkord.protocol.schema.SubjectVersion;
import akkord.sharding.cli.security.NodeCall;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Command;

/** Adds what the schema commands share. */
@Command
final class RegistryCall extends NodeCall {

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

    /** The number of a version, or -1 for "latest". */
    int version(String text) {
        if (text.equals("latest")) return SubjectVersion.LATEST;
        if (text.matches("[1-9]\\d{0,8}")) return Integer.parseInt(text);
        throw misuse("A version is a number from 1 on, or 'latest', not '" + text + "'.");
    }
}
