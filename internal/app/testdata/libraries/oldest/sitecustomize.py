"""Runs the path configuration files of the libraries, as a virtual environment would. One provides distutils."""

import os
import site

site.addsitedir(os.path.join(os.path.dirname(__file__), "lib"))
