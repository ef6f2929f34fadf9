/** {@code akkord query}: searches for records on the nodes, and prints them in the formats of {@code consume}. */
@NullMarked
package akkord.sharding.cli.query;

import org.jspecify.annotations.NullMarked;
