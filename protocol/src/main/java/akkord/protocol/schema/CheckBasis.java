package akkord.protocol.schema;

/**
 * The state of a subject against which a schema's compatibility was checked. The registry accepts the schema only while the subject
 * still has this state, so concurrent registrations cannot skip each other's check.
 *
 * @param newest the serial number of the most recently added of the compared versions
 */
public record CheckBasis(CompatibilityLevel level, long newest) {}
