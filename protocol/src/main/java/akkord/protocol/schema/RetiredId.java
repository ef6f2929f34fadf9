package akkord.protocol.schema;

import java.util.UUID;

/** The id of a permanently deleted schema. Only a schema with the same fingerprint can be imported under it. */
public record RetiredId(int id, UUID fingerprint) {}
