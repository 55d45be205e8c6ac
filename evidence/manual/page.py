"""Reads the commands and the statements of a Markdown page."""
import re
from dataclasses import dataclass
from typing import Iterator

from waiting import expect

BLOCK = re.compile(r'^(?P<marks>(?: *<!-- Not run.*\n)*) *```(?P<language>\w*)\n(?P<body>(?s:.*?))^ *```$', re.M)
MARK = re.compile(r' *<!-- Not run(?:: `(?P<prefix>[^`]+)`)?, because (?P<reason>.+) -->')
COMMAND = re.compile(r'''(?:(?P<prompt>\w+)\$ +)?(?P<text>(?:'[^']*'|"[^"]*"|(?<=\S)\#|[^#])*)''')
TABLE_COMMAND = re.compile(r'^\|[^|\n]*\| `(?P<text>[^`]+)` \|$', re.M)
SHELLS = ('sh', 'bash', 'shell')


@dataclass
class Command:
    line: int
    text: str
    prompt: str | None = None
    reason_not_run: str | None = None
    used: bool = False


class Page:
    def __init__(self, name: str, markdown: str) -> None:
        self.name = name
        self._markdown = markdown
        self._prose = ' '.join(markdown.split())
        self.commands = [command for block in BLOCK.finditer(markdown) if block['language'] in SHELLS for command in self._commands_of(block)]
        if name == 'README.md':
            self.commands += [Command(self._line_at(row.start()), row['text']) for row in TABLE_COMMAND.finditer(markdown)]

    def _line_at(self, offset: int) -> int:
        return self._markdown.count('\n', 0, offset) + 1

    def _commands_of(self, block: re.Match) -> Iterator[Command]:
        marks = [MARK.fullmatch(line) for line in block['marks'].splitlines()]
        expect(all(marks), f'{self.name}:{self._line_at(block.start())}: write the mark as <!-- Not run, because REASON -->')
        for line in re.finditer(r'(?:\\\n|.)+', block['body']):
            parts = COMMAND.match(line[0].strip())
            if text := parts['text'].strip():
                reason = next((mark['reason'] for mark in marks if text.startswith(mark['prefix'] or '')), None)
                yield Command(self._line_at(block.start('body') + line.start()), text, parts['prompt'], reason)

    def command(self, words: str, machine: str) -> str:
        """Returns the command that consists of these words, or else the only one that contains them, or else the code span that equals them."""
        candidates = [command for command in self.commands if words in command.text and command.prompt in (None, machine)]
        candidates = [command for command in candidates if command.text == words] or candidates
        if f'`{words}`' in self._prose and all(command.text != words for command in candidates) and 'starling ' in words:
            return words
        texts = {command.text for command in candidates}
        expect(len(texts) == 1, f'{self.name} must have one command for {machine} with "{words}", but has {sorted(texts)}')
        for command in candidates:
            command.used = True
        return texts.pop()

    def listings(self, language: str) -> list[str]:
        return [block['body'] for block in BLOCK.finditer(self._markdown) if block['language'] == language]

    def quote(self, pattern: str) -> str:
        """Returns the first group of a regular expression. Line breaks count as spaces."""
        found = re.search(pattern, self._prose)
        expect(found, f'{self.name} no longer says: {pattern}')
        return found[1]

    def states(self, phrase: str, *values: float) -> None:
        """Requires that the page has this phrase, and that the figure at each "#" is its value, rounded to the figure's decimal places."""
        found = re.search(r'(\d[\d,]*(?:\.\d+)?)'.join(map(re.escape, phrase.split('#'))), self._prose)
        expect(found, f'{self.name} no longer says: {phrase}')
        for figure, value in zip(found.groups(), values, strict=True):
            tolerance = 0.50001 / 10 ** len(figure.partition('.')[2])
            expect(abs(float(figure.replace(',', '')) - value) <= tolerance, f'{self.name} says "{found[0]}", but the command yields {values}')
