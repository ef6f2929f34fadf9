package akkord.protocol.door.kafka.setting;

import akkord.protocol.config.AllowedValues;
import akkord.protocol.config.ConfigKey;
import akkord.protocol.config.ConfigType;
import java.util.List;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.jspecify.annotations.Nullable;

/**
 * One setting with every value that was given for it, the one in effect first.
 *
 * @param readOnly cannot be changed by a request
 */
record ConfigValues(ConfigKey key, List<Given> given, boolean readOnly) {

    private static final String NO_EFFECT_YET = " It has no effect in Akkord yet.";

    /** A value under the name it was given for: a topic's setting may come from a node's of another name. */
    record Given(String name, @Nullable String value, ConfigSource source) {}

    /** A setting that is in no schema. */
    static ConfigValues plain(String name, ConfigType type, Given given, boolean readOnly, String documentation) {
        ConfigKey key = new ConfigKey(name, type, null, new AllowedValues.Any(), null, true, false, documentation);
        return new ConfigValues(key, List.of(given), readOnly);
    }

    DescribeConfigsResourceResult describe(boolean synonyms, boolean documentation) {
        Given effective = given.get(0);
        DescribeConfigsResourceResult result = new DescribeConfigsResourceResult()
                .setName(key.name())
                .setValue(shown(effective))
                .setReadOnly(readOnly)
                .setConfigSource(effective.source().number())
                .setIsSensitive(key.type() == ConfigType.PASSWORD)
                .setConfigType(type())
                .setDocumentation(documentation ? documentation() : null);
        if (synonyms) given.forEach(value -> result.synonyms().add(synonym(value)));
        return result;
    }

    private String documentation() {
        return key.effective() ? key.documentation() : key.documentation() + NO_EFFECT_YET;
    }

    private @Nullable String shown(Given value) {
        return key.type() == ConfigType.PASSWORD ? null : value.value();
    }

    private DescribeConfigsSynonym synonym(Given value) {
        return new DescribeConfigsSynonym()
                .setName(value.name())
                .setValue(shown(value))
                .setSource(value.source().number());
    }

    /** The protocol's number of the type. */
    private byte type() {
        return switch (key.type()) {
            case BOOLEAN -> 1;
            case STRING -> 2;
            case INT -> 3;
            case SHORT -> 4;
            case LONG -> 5;
            case DOUBLE -> 6;
            case LIST -> 7;
            case CLASS -> 8;
            case PASSWORD -> 9;
        };
    }
}
