/**
 * The schemas pg_catalog and information_schema, built for each statement from the topics that its user may read.
 */
@NullMarked
package akkord.protocol.engine.catalog;

import org.jspecify.annotations.NullMarked;
