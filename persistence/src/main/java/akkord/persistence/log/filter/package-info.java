/**
 * The filter file beside a segment, which says which keys the segment may hold. Knows only the file's format, not
 * segments or when a filter is built.
 */
@NullMarked
package akkord.persistence.log.filter;

import org.jspecify.annotations.NullMarked;
