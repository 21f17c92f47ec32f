require('./exchange').server().listen(80);
