package io.pekkoraft.journal.operator;

import io.pekkoraft.message.Carried;

/**
 * A request to an {@link OperatorEndpoint}, or an answer.
 *
 * @param process the Artery address of the sender
 * @param number identifies the request among all requests from the same process
 */
record OperatorMessage(String process, long number, Kind kind, FieldTree content)
    implements Carried {
  /** The names of these constants are part of the wire format. */
  enum Kind {
    REQUEST,
    WORKING,
    DONE,
    FAILED
  }

  @Override
  public boolean isBulk() {
    return true;
  }

  @Override
  public long carriedBytes() {
    return content.encode().length;
  }

  /** Omits the content, so that the data of entities does not appear in Pekko's log output. */
  @Override
  public String toString() {
    return "OperatorMessage[" + process + ", " + number + ", " + kind + "]";
  }
}
