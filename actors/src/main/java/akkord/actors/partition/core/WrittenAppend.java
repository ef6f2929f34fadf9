package akkord.actors.partition.core;

import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.Reply;

/**
 * One append whose batches are in the log, and the receiver of its response.
 *
 * @param baseOffset of its first record
 * @param endOffset one past its last record
 * @param bytes the size of its batches
 * @param logAppendTimeMillis the time written into its records, -1 if they keep their own
 * @param deadlineMillis when an append with acks=all times out
 */
public record WrittenAppend(
        long baseOffset,
        long endOffset,
        int bytes,
        long logAppendTimeMillis,
        Acks acks,
        long deadlineMillis,
        Reply<AppendResult> replyTo) {}
