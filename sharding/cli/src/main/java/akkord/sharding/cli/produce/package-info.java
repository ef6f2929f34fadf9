/**
 * {@code akkord produce}: lines of files or of standard input become records, which are sent in one stream or one
 * transaction. Knows no other command.
 */
@NullMarked
package akkord.sharding.cli.produce;

import org.jspecify.annotations.NullMarked;
