package akkord.protocol.schemas.avro;

import static akkord.protocol.schemas.Incompatibility.below;

import akkord.protocol.schemas.Incompatibility;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.schemas.limits.Steps;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.Schema.Type;
import org.jspecify.annotations.Nullable;

/**
 * The rules of "Schema Resolution" in Avro's specification. The library's own check cannot name a field inside a union, and does
 * not compare decimals.
 */
final class AvroCompatibility {

    private static final int LISTED_MAX = 10;

    private final List<Incompatibility> problems = new ArrayList<>();
    private final Set<List<String>> comparedRecords = new HashSet<>();
    private final SchemaLimits limits;
    private final Steps steps;

    private AvroCompatibility(SchemaLimits limits) {
        this.limits = limits;
        this.steps = new Steps(limits, 0);
    }

    static List<Incompatibility> problems(Schema reader, Schema writer, SchemaLimits limits) {
        AvroCompatibility comparison = new AvroCompatibility(limits);
        try {
            comparison.compare(reader, writer, "");
        } catch (Steps.Exhausted exhausted) {
            comparison.report("", "comparing the schemas " + exhausted.getMessage());
        } catch (StackOverflowError tooDeep) {
            comparison.report("", "the types refer to each other in too long a chain to be compared");
        }
        return comparison.problems;
    }

    private void compare(Schema reader, Schema writer, String path) {
        steps.take();
        if (writer.isUnion()) {
            for (Schema branch : writer.getTypes()) compare(reader, branch, path);
            return;
        }
        Schema chosen = reader.isUnion() ? branchFor(reader, writer) : matches(reader, writer) ? reader : null;
        if (chosen == null) {
            boolean isRenamed = isNamed(reader) && reader.getType() == writer.getType();
            report(
                    path,
                    "the writer's " + describe(writer) + " cannot be read as " + describe(reader)
                            + (isRenamed ? "; an alias would allow the new name" : ""));
            return;
        }
        switch (chosen.getType()) {
            case RECORD -> records(chosen, writer, path);
            case ENUM -> enums(chosen, writer, path);
            case ARRAY -> compare(chosen.getElementType(), writer.getElementType(), path + "[]");
            case MAP -> compare(chosen.getValueType(), writer.getValueType(), below(path, "*"));
            case FIXED, BYTES -> bytes(chosen, writer, path);
            default -> {}
        }
    }

    /** As readers choose: the same type if there is one, else the first that matches. */
    private @Nullable Schema branchFor(Schema union, Schema writer) {
        Integer same = union.getIndexNamed(writer.getFullName());
        if (same != null && union.getTypes().get(same).getType() == writer.getType())
            return union.getTypes().get(same);
        steps.take(union.getTypes().size());
        return union.getTypes().stream()
                .filter(branch -> matches(branch, writer))
                .findFirst()
                .orElse(null);
    }

    static boolean matches(Schema reader, Schema writer) {
        Type to = reader.getType();
        if (to == writer.getType())
            return !isNamed(reader)
                    || reader.getName().equals(writer.getName())
                    || reader.getAliases().contains(writer.getFullName());
        return switch (writer.getType()) {
            case INT -> to == Type.LONG || to == Type.FLOAT || to == Type.DOUBLE;
            case LONG -> to == Type.FLOAT || to == Type.DOUBLE;
            case FLOAT -> to == Type.DOUBLE;
            case STRING -> to == Type.BYTES;
            case BYTES -> to == Type.STRING;
            default -> false;
        };
    }

    private void records(Schema reader, Schema writer, String path) {
        if (!comparedRecords.add(List.of(reader.getFullName(), writer.getFullName()))) return;
        for (Schema.Field field : reader.getFields()) {
            steps.take();
            Schema.Field written = writtenAs(field, writer);
            if (written != null) compare(field.schema(), written.schema(), below(path, field.name()));
            else if (!AvroFromJson.hasValidDefault(field, limits, steps))
                report(
                        below(path, field.name()),
                        "the writer does not have it, and "
                                + (field.hasDefaultValue()
                                        ? "the reader's default is not a value of its type"
                                        : "the reader has no default for it"));
        }
    }

    private static Schema.@Nullable Field writtenAs(Schema.Field field, Schema writer) {
        Schema.Field written = writer.getField(field.name());
        for (String alias : field.aliases()) if (written == null) written = writer.getField(alias);
        return written;
    }

    private void enums(Schema reader, Schema writer, String path) {
        if (reader.getEnumDefault() != null) return;
        steps.take(writer.getEnumSymbols().size());
        List<String> missing = writer.getEnumSymbols().stream()
                .filter(symbol -> !reader.hasEnumSymbol(symbol))
                .limit(LISTED_MAX)
                .toList();
        if (!missing.isEmpty())
            report(
                    path,
                    "the reader's enum " + reader.getName() + " has no default and lacks the writer's "
                            + String.join(", ", missing));
    }

    private void bytes(Schema reader, Schema writer, String path) {
        if (reader.getType() == Type.FIXED && reader.getFixedSize() != writer.getFixedSize())
            report(path, "the writer has " + writer.getFixedSize() + " bytes, the reader " + reader.getFixedSize());
        if (reader.getLogicalType() instanceof LogicalTypes.Decimal read
                && writer.getLogicalType() instanceof LogicalTypes.Decimal written
                && (read.getScale() != written.getScale() || read.getPrecision() < written.getPrecision()))
            report(path, "the writer's " + describe(written) + " cannot be read as " + describe(read));
    }

    private void report(String path, String reason) {
        if (problems.size() < Incompatibility.REPORTED_MAX) problems.add(new Incompatibility(path, reason));
    }

    private static boolean isNamed(Schema type) {
        return type.getType() == Type.RECORD || type.getType() == Type.ENUM || type.getType() == Type.FIXED;
    }

    private static String describe(LogicalTypes.Decimal decimal) {
        return "decimal(" + decimal.getPrecision() + ", " + decimal.getScale() + ")";
    }

    static String describe(Schema type) {
        if (type.isUnion())
            return type.getTypes().stream()
                    .limit(LISTED_MAX)
                    .map(AvroCompatibility::describe)
                    .collect(Collectors.joining(" or ", "", type.getTypes().size() > LISTED_MAX ? " or others" : ""));
        String kind = type.getType().name().toLowerCase(Locale.ROOT);
        return isNamed(type) ? kind + " " + type.getFullName() : kind;
    }
}
