package akkord.protocol.schemas.json;

import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.limits.Steps;
import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Error;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.path.NodePath;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** One run of the library's validator, which takes a step for each keyword that it evaluates. */
final class Validation extends ExecutionContext {

    private static final int ERRORS_MAX = 16;
    private static final int REASON_CHARS_MAX = 300;

    /** The library describes each error, also in a branch that is only tried. */
    private static final int STEPS_PER_ERROR = 8;

    private static final ExecutionConfig CONFIG = ExecutionConfig.builder()
            .locale(Locale.ROOT)
            .formatAssertionsEnabled(false)
            .build();

    /** The library passes no context to patterns. */
    private static final ThreadLocal<@Nullable Steps> STEPS_OF_THREAD = new ThreadLocal<>();

    private final Steps steps;

    private Validation(Steps steps) {
        super(CONFIG);
        this.steps = steps;
    }

    /**
     * Why the schema does not accept the value; null if it does.
     *
     * @throws Steps.Exhausted if that cannot be told within the limit
     */
    static @Nullable InvalidPayloadException fault(Schema schema, JsonNode value, Steps steps) {
        Validation run = new Validation(steps);
        STEPS_OF_THREAD.set(steps);
        try {
            schema.validate(run, value);
        } finally {
            STEPS_OF_THREAD.set(null);
        }
        return run.getErrors().isEmpty() ? null : describe(run.getErrors());
    }

    static Steps stepsOfThread() {
        Steps steps = STEPS_OF_THREAD.get();
        if (steps == null) throw new IllegalStateException("no validation runs on this thread");
        return steps;
    }

    @Override
    public void evaluationPathAddLast(String token) {
        steps.take();
        super.evaluationPathAddLast(token);
    }

    @Override
    public void evaluationPathAddLast(int token) {
        steps.take();
        super.evaluationPathAddLast(token);
    }

    @Override
    public void addError(Error error) {
        steps.take(STEPS_PER_ERROR);
        if (getErrors().size() < ERRORS_MAX) super.addError(error);
    }

    /** The deepest error says most, as it is in the branch of a union that came closest. */
    private static InvalidPayloadException describe(List<Error> errors) {
        Error error =
                errors.stream().max(Comparator.comparingInt(Validation::depth)).orElseThrow();
        String reason = error.getMessage();
        InvalidPayloadException fault = new InvalidPayloadException(
                reason.length() > REASON_CHARS_MAX ? reason.substring(0, REASON_CHARS_MAX) + "..." : reason);
        if (error.getProperty() != null) fault = fault.inField(error.getProperty());
        NodePath path = error.getInstanceLocation();
        for (int i = path.getNameCount() - 1; i >= 0; i--)
            fault = path.getElement(i) instanceof Integer index
                    ? fault.inElement(index)
                    : fault.inField(path.getName(i));
        return fault;
    }

    private static int depth(Error error) {
        return error.getInstanceLocation().getNameCount() + (error.getProperty() == null ? 0 : 1);
    }
}
