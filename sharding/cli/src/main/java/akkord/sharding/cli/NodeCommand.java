package akkord.sharding.cli;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command that calls a node. It has the options that say which node, and how to log in. */
public abstract class NodeCommand implements Callable<Integer> {

    @Mixin
    protected final Connection connection = new Connection();

    @Spec
    private @Nullable CommandSpec spec;

    protected final PrintWriter out() {
        return Invocation.out(spec);
    }

    protected final PrintWriter err() {
        return Invocation.err(spec);
    }

    /** Returns the exception for a wrong command line, which has the exit code 2. */
    protected final ParameterException misuse(String sentence) {
        return Invocation.misuse(spec, sentence);
    }

    protected final void requireAtLeast(String option, long value, long least) {
        Invocation.requireAtLeast(spec, option, value, least);
    }
}
