"""Shows that the runner notices a page that has gone wrong."""
import unittest

from page import Page

MARKDOWN = '''Run `starling up`. Among 1,000 peers, 77 % succeed
within 1.3 s.

```sh
# A comment is no command.
ann$ starling pair ben   # prints a code
ben$ starling pair ann 'a # b' x#y \\
    --json
```

1. A step:
   <!-- Not run: `mvn`, because it downloads. -->
   ```sh
   mvn verify
   starling status
   ```

```text
starling output
```
'''


class PageTest(unittest.TestCase):
    def setUp(self) -> None:
        self.page = Page('page.md', MARKDOWN)

    def test_each_command_is_read_as_printed(self) -> None:
        self.assertEqual([(command.line, command.prompt, command.text, command.reason_not_run) for command in self.page.commands], [
            (6, 'ann', 'starling pair ben', None),
            (7, 'ben', "starling pair ann 'a # b' x#y \\\n    --json", None),
            (14, None, 'mvn verify', 'it downloads.'),
            (15, None, 'starling status', None)])

    def test_only_the_command_that_was_typed_counts_as_used(self) -> None:
        self.assertEqual(self.page.command('pair', 'ann'), 'starling pair ben')
        self.assertEqual(self.page.command('starling up', 'ann'), 'starling up')
        self.assertEqual([command.used for command in self.page.commands], [True, False, False, False])

    def test_a_scenario_cannot_add_an_option_or_choose_another_machine(self) -> None:
        for words, machine in (('starling status --json', 'ann'), ('pair ben', 'ben'), ('starling', 'ann')):
            self.assertRaises(AssertionError, self.page.command, words, machine)

    def test_a_mark_needs_a_reason(self) -> None:
        self.assertRaises(AssertionError, Page, 'page.md', '<!-- Not run -->\n```sh\nls\n```\n')

    def test_a_figure_is_compared_at_its_printed_precision(self) -> None:
        phrase = 'Among # peers, # % succeed within # s'
        self.page.states(phrase, 1000, 76.57, 1.29)
        for values in ((1001, 77, 1.3), (1000, 76.4, 1.3), (1000, 77, 1.36)):
            self.assertRaises(AssertionError, self.page.states, phrase, *values)
