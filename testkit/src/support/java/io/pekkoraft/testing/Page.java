package io.pekkoraft.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A page of the documentation, from which tests extract examples and commands.
 *
 * @param name the path relative to the project's root
 */
public record Page(String name, String text) {
  private static final Path PROJECT = Checkout.ROOT;
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w*)\\n(.*?)^```");

  public static Page of(String name) throws IOException {
    return new Page(name, Files.readString(PROJECT.resolve(name)));
  }

  /** Returns all pages except the changelog, which mentions things that no longer exist. */
  public static List<Page> all() throws IOException {
    List<Page> pages = new ArrayList<>();
    try (Stream<Path> top = Files.list(PROJECT);
        Stream<Path> docs = Files.walk(PROJECT.resolve("docs"))) {
      for (Path file : Stream.concat(top, docs).sorted().toList()) {
        String name = PROJECT.relativize(file).toString();
        if (name.endsWith(".md") && !name.equals("CHANGELOG.md")) {
          pages.add(of(name));
        }
      }
    }
    pages.add(of("node/README.md"));
    pages.add(of("cluster-bootstrap/README.md"));
    pages.add(of("examples/README.md"));
    return pages;
  }

  /**
   * Returns the contents of the fenced code blocks that are marked with the given language.
   *
   * @param language the word after the opening fence; may be empty
   */
  public List<String> blocks(String language) {
    return BLOCK
        .matcher(text)
        .results()
        .filter(block -> block.group(1).equals(language))
        .map(block -> block.group(2))
        .toList();
  }

  /** Returns each match of a pattern, or the match's first group if there is one. */
  public List<String> find(String pattern) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .map(found -> found.group(Math.min(1, found.groupCount())))
        .toList();
  }

  @Override
  public String toString() {
    return name;
  }
}
