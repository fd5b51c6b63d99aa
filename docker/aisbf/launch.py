"""Starts one node of released AISBF. The working directory is the folder of its package that holds main.py; no file of it is changed.

usage: launch.py [--repair] [--unprivileged] -- main.py ARGUMENTS

--repair        For a release that replaces DatabaseManager.__init__ by a function that never makes the connection pool its connections
                come from, so that no node of it can open MySQL. The pool is set up, by the release's own means, before the tables are made.
--unprivileged  A node whose effective user is root logs to one folder that all nodes of the machine share. This one does not say it is.
"""

import os
import runpy
import sys


def repair():
    from aisbf.database import DatabaseManager

    if not hasattr(DatabaseManager, "_init_mysql_pool"):
        return
    make_tables = DatabaseManager._initialize_database

    def pool_then_tables(self, *args, **kwargs):
        if self.db_type == "mysql" and self._mysql_pool is None:
            self._init_mysql_pool()
        return make_tables(self, *args, **kwargs)

    DatabaseManager._mysql_pool = None
    DatabaseManager._initialize_database = pool_then_tables


class RoughTokenizer:
    """Counts 4 characters as a token. AISBF uses only the number of tokens."""

    def encode(self, text, **_options):
        return range(0, len(text), 4)


def use_one_tokenizer():
    """Models such as gpt-4o have their own tokenizer, which a lab cannot download. Every chat with them would fail."""
    import tiktoken

    get_encoding = tiktoken.get_encoding
    # A lab that runs a team's own environment has installed nothing, so it may lack even this one.
    has_tokenizer = os.path.isdir(os.environ.get("TIKTOKEN_CACHE_DIR", ""))
    tiktoken.get_encoding = tiktoken.encoding_for_model = lambda _name: get_encoding("cl100k_base") if has_tokenizer else RoughTokenizer()


def main():
    at = sys.argv.index("--")
    switches, arguments = sys.argv[1:at], sys.argv[at + 1 :]
    sys.path.insert(0, os.getcwd())
    sys.argv = arguments
    use_one_tokenizer()
    if "--unprivileged" in switches:
        os.geteuid = lambda: 65534
    if "--repair" in switches:
        repair()
    runpy.run_path(arguments[0], run_name="__main__")


main()
