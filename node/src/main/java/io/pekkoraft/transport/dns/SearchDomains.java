package io.pekkoraft.transport.dns;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The domains that the system's resolver appends to a host name, and the order in which it tries
 * the resulting names, as resolv.conf(5) describes.
 *
 * @param ndots a name that has fewer dots than this number is first tried with the search domains
 *     appended
 */
record SearchDomains(List<String> domains, int ndots) {
  private static final Pattern NDOTS = Pattern.compile("ndots:(\\d{1,9})");
  private static final int MAX_NDOTS = 15;

  /** Reads resolv.conf, and the two environment variables that override it. Blocks. */
  static SearchDomains read(Path file, Map<String, String> environment) {
    List<String> lines = new ArrayList<>();
    try {
      lines.addAll(Files.readAllLines(file, StandardCharsets.ISO_8859_1));
    } catch (IOException unreadable) {
      // The defaults apply.
    }
    if (environment.containsKey("LOCALDOMAIN")) {
      lines.add("search " + environment.get("LOCALDOMAIN"));
    }
    lines.add("options " + environment.getOrDefault("RES_OPTIONS", ""));

    List<String> domains = List.of();
    int ndots = 1;
    for (String line : lines) {
      List<String> words = List.of(line.replaceFirst("[#;].*", "").strip().split("\\s+"));
      if (words.get(0).equals("search") || words.get(0).equals("domain")) {
        domains = words.subList(1, words.size()); // the last such line wins
      } else if (words.get(0).equals("options")) {
        for (String option : words) {
          Matcher given = NDOTS.matcher(option);
          if (given.matches()) {
            ndots = Math.min(Integer.parseInt(given.group(1)), MAX_NDOTS);
          }
        }
      }
    }
    return new SearchDomains(domains, ndots);
  }

  /** The full names to ask for, in order. */
  List<String> candidates(String name) {
    if (name.endsWith(".")) {
      return List.of(name);
    }
    List<String> candidates = new ArrayList<>();
    domains.forEach(domain -> candidates.add(domain.equals(".") ? name : name + "." + domain));
    boolean isShort = name.chars().filter(c -> c == '.').count() < ndots;
    candidates.add(isShort ? candidates.size() : 0, name);
    return candidates.stream().distinct().toList();
  }
}
