/**
 * The schema registry's domain types and messages, and the node's cache of it ({@link akkord.protocol.schema.SchemaLookup}).
 * Treats a schema as text and knows no parser. Uses {@code domain}.
 */
@NullMarked
package akkord.protocol.schema;

import org.jspecify.annotations.NullMarked;
