package akkord.protocol.door.kafka.setting;

import akkord.protocol.controller.ControllerCommand.ConfigOp;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A request's operations on the settings of one resource. */
final class ConfigOps {

    private final List<ConfigOp> ops = new ArrayList<>();
    private final Set<String> names = new HashSet<>();

    /** A {@link RefusedException} if the setting was named before, or lacks a value. */
    void add(String name, ConfigOp.Kind kind, @Nullable String value) {
        if (!names.add(name))
            throw new RefusedException(ErrorCode.INVALID_REQUEST, name + " is named more than once for one resource");
        if (value == null && kind != ConfigOp.Kind.DELETE)
            throw new RefusedException(ErrorCode.INVALID_REQUEST, name + " has no value");
        ops.add(new ConfigOp(name, kind, value));
    }

    List<ConfigOp> all() {
        return ops;
    }
}
