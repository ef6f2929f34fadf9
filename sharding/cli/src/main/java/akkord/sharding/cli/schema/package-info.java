/** {@code akkord schema}: the commands of the schema registry. Uses the client and {@code cli.output}. */
@NullMarked
package akkord.sharding.cli.schema;

import org.jspecify.annotations.NullMarked;
