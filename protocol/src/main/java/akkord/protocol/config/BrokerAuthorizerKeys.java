package akkord.protocol.config;

import static akkord.protocol.config.ConfigKey.key;
import static akkord.protocol.config.ConfigType.BOOLEAN;
import static akkord.protocol.config.ConfigType.STRING;

import java.util.List;

/** The broker settings that say whether and to whom ACLs apply. */
final class BrokerAuthorizerKeys {
    static final List<ConfigKey> ALL = List.of(
            key(
                            "authorizer.class.name",
                            STRING,
                            "",
                            "Either of Kafka's own authorizers switches ACLs on; no class is loaded. Empty: everybody may do everything.")
                    .oneOf(
                            "",
                            "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                            "kafka.security.authorizer.AclAuthorizer")
                    .inEffect(),
            key("super.users", STRING, "", "Principals to whom no ACL applies.")
                    .allowing(new AllowedValues.Principals())
                    .inEffect(),
            key(
                            "allow.everyone.if.no.acl.found",
                            BOOLEAN,
                            "false",
                            "Whether a resource without any ACL is open to everybody, or to super users only.")
                    .inEffect());

    private BrokerAuthorizerKeys() {}
}
